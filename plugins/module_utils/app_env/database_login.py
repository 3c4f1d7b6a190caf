"""Check the login in an .env file's database URLs, and plan the file with the owner's URLs for migrations. Pure."""

from __future__ import annotations

from collections.abc import Iterator

from ..host import files
from ..host.files import File
from ..host.findings import Finding
from . import edit, urls
from .spec import EnvSpec, EnvState


def find_errors(spec: EnvSpec, text: str, change: edit.Edit, reader: str) -> Iterator[Finding]:
    """Yield the reasons to leave the file alone. `text` is its content now, and `reader` the user that will own it."""
    if not (login := spec.database_login):
        return
    before = edit.read_values(text)
    owner, default = login.owner_roles[0], login.data_roles[0]
    replaced = [key for key in login.keys if key in change.changed and urls.may_select_database(before[key])]
    users = {key: urls.find_user(before[key]) for key in replaced}
    if login.is_default and (key := next((key for key in users if users[key] not in login.data_roles), "")):
        user = owner if users[key] in login.owner_roles else users[key] or "another user"
        yield Finding(
            "APP_ENV_DATABASE_USER_REQUIRED",
            f"{key} in {spec.path} logs in as {user}. The default login, {default}, only reads and writes "
            "tables, so the application could lose privileges that it needs. The file was not changed",
            f"Set app_env_database_user: {default}, and run migrations as in docs/applications/migrations.md. "
            f"If the application defines tables while it runs, set app_env_database_user: {owner}",
        )
    if login.is_missing and {*login.keys} & {*change.added, *change.changed}:
        problem = f"the Citus cluster has no role {default} yet. {spec.path} was not changed"
        yield Finding("CITUS_ROLE_MISSING", problem, "Run cistern.core.citus first")
    if reader != "root" and any(file.owner == reader for file in login.migration_files):
        problem = f"{reader} owns {spec.path}, so the application could read the login of the database's owner"
        yield Finding("APP_ENV_MIGRATION_OWNER_SHARED", problem, "Choose another user", "app_env_migration_owner")


def plan_migration_files(spec: EnvSpec, state: EnvState) -> list[File]:
    """Return the files to write. They are frozen together with the application's URLs."""
    if not spec.database_login or {*spec.database_login.keys} & {*spec.frozen}:
        return []
    # The state lacks them in a run without root's privileges.
    known = [file for file in spec.migration_files if file.path in state.files]
    return [file for file in known if files.list_differences(file, state.files[file.path])]
