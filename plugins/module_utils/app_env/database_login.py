"""Check the login in an .env file's database URLs, and plan the file with the owner's URLs for migrations. Pure."""

from __future__ import annotations

from collections.abc import Iterator

from ..host import files
from ..host.files import File
from ..host.findings import Finding
from ..host.formatting import join_names
from ..host.safety import Risk
from . import edit, urls
from .spec import DatabaseLogin, EnvSpec, EnvState

_OWNER_ONLY = "DDL, temporary tables, large objects, REFRESH MATERIALIZED VIEW, VACUUM and ANALYZE"


def _find_switches(login: DatabaseLogin, text: str, change: edit.Edit) -> list[tuple[str, str]]:
    """Return (old login, new login) for the URLs that get another one. A rotation stays within one login."""
    before, after = edit.read_values(text), edit.read_values(change.text)
    first_roles = {role: pair[0] for pair in (login.owner_roles, login.data_roles) for role in pair}

    def find_login(url: str) -> str:
        user = urls.find_user(url) or "another user"
        return first_roles.get(user, user)

    replaced = [key for key in login.keys if key in change.changed and urls.may_select_database(before[key])]
    pairs = dict.fromkeys((find_login(before[key]), find_login(after[key])) for key in replaced)
    return [(old, new) for old, new in pairs if old != new]


def _describe_losses(login: DatabaseLogin, old: str, new: str) -> str:
    """Return a sentence about the objects of this database that the application would lose, or ""."""
    if login.limits is None:
        return f"The database could not be read, so it is unknown whether {new} can use all its rows and objects."
    # The policies of a table can differ between two logins.
    shared = {each for each in login.limits.get(old, []) if not each.startswith("the rows that policies")}
    lost = [each for each in login.limits.get(new, []) if each not in shared]
    return f"As {new}, the application would lose: {join_names(lost)}." if lost else ""


def find_risks(spec: EnvSpec, text: str, change: edit.Edit) -> Iterator[Risk]:
    """Yield a risk if the inventory selects a login that cannot use what the present one can."""
    if not (login := spec.database_login) or login.is_missing:
        return
    for old, new in _find_switches(login, text, change):
        if not login.is_default and (losses := _describe_losses(login, old, new)):
            also = f" It also loses {_OWNER_ONLY}." if new == login.data_roles[0] else ""
            yield Risk(
                "APP_ENV_LOGIN_LOSES_ACCESS",
                f"{spec.path} logs in as {old}. {losses}{also} The file was not changed.",
                'Add the missing policies and grants, as in "Choose another login" in docs/applications/migrations.md.',
                spec.host,
            )


def find_errors(spec: EnvSpec, text: str, change: edit.Edit, reader: str) -> Iterator[Finding]:
    """Yield the reasons to leave the file alone. `text` is its content now, and `reader` the user that will own it."""
    if not (login := spec.database_login):
        return
    owner, default = login.owner_roles[0], login.data_roles[0]
    for user, _new in _find_switches(login, text, change)[:1] if login.is_default else ():
        yield Finding(
            "APP_ENV_DATABASE_USER_REQUIRED",
            f"{spec.path} logs in as {user}. The default login, {default}, only reads and writes tables, without "
            f"{_OWNER_ONLY}. {_describe_losses(login, user, default)} The file was not changed".replace("  ", " "),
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
