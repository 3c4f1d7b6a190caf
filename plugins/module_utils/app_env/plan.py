"""Decide how an .env file and the files next to it change. Pure."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from ..host import files
from ..host.errors import Refused
from ..host.files import Diff, File, FileState
from ..host.findings import Finding
from ..host.quoting import quote_shell
from ..host.safety import Risk
from . import database_login, edit, urls
from .spec import MARKER, EnvSpec, EnvState

# Like the database URLs, these keys may list servers, which a client tries in turn.
_SERVER_KEYS = ("REDIS_URL", "REDIS_SENTINELS", "REDIS_REPLICAS", "REDIS_CLUSTER_NODES")
_LIST = re.compile(r"[^/@=&'\"]+")


@dataclass(frozen=True)
class Plan:
    # The .env file comes last, because it refers to the others.
    writes: list[File]
    # Whether the application reads one of them.
    needs_restart: bool
    # {path: content} of the files to copy first, because text that Cistern did not write is replaced.
    originals: dict[str, str] = field(repr=False)
    steps: list[Finding]
    warnings: list[Finding]
    diff: list[Diff]
    # The keys in EnvSpec.omitted that the operator sets in the file.
    own_logins: list[str]


def plan_changes(spec: EnvSpec, state: EnvState) -> Plan:
    """Raises Refused."""
    have = state.files[state.path]
    copy_suffix = state.copies[state.path].removeprefix(state.path)
    try:
        text = (have and have.text) or ""
        change = edit.update(text, edit.keep_values(text, spec.assignments, spec.frozen), spec.notes, copy_suffix)
    except edit.InvalidLine as error:
        problem = f"line {error} of {spec.path} is not a comment or KEY=value, or has unbalanced quotes"
        raise Refused(Finding("APP_ENV_UNPARSABLE", problem, "Correct that line. The file was not changed")) from None
    risks = [*_find_database_changes(spec, text, change), *database_login.find_risks(spec, text, change)]
    if risks and spec.host not in map(str.strip, spec.confirm):
        raise Refused(*(risk.finding for risk in risks))
    env = File(
        path=state.path,
        owner=spec.owner or (have.owner if have else "root"),
        group=spec.group or (have.group if have else "root"),
        mode=f"{int(have.mode, 8) & 0o770:04o}" if have else "0600",
        secret_content=change.text,
    )
    if errors := list(database_login.find_errors(spec, text, change, env.owner)):
        raise Refused(*errors)
    if have:
        _require_safe_access(spec, state, have, change)
    others = [
        dataclasses.replace(file, owner=file.owner or env.owner, group=file.group or env.group) for file in spec.files
    ]
    others = [file for file in others if files.list_differences(file, state.files[file.path])]
    originals = {file.path: text for file in others if (text := _find_foreign_text(file, state.files[file.path]))}
    migration = database_login.plan_migration_files(spec, state)
    steps = [Finding.step("APP_ENV_WRITE", f"write {file.path}") for file in (*migration, *others)]
    diff = [files.build_file_diff(file, None if file.path in originals else state.files[file.path]) for file in others]
    warnings = [
        Finding("APP_ENV_REPLACED", f"Cistern did not write {path}, and replaces it. Copy: {state.copies[path]}")
        for path in originals
    ]
    if have and change.replaced:
        originals[env.path] = have.text or ""
    differences = files.list_differences(env, have)
    if differences:
        steps += _describe_update(env, differences, change)
        diff.append(_build_diff(env, have, change))
    return Plan(
        writes=migration + others + [env] * bool(differences),
        needs_restart=any(_affects_application(spec, file, state) for file in [*others, env]),
        originals=originals,
        steps=steps,
        warnings=[each.as_warning() for each in (*warnings, *_list_warnings(env, state, change))],
        diff=diff,
        own_logins=[key for key in spec.omitted if key in change.kept],
    )


def _affects_application(spec: EnvSpec, want: File, state: EnvState) -> bool:
    """Whether a file differs in more than its comments and the order of its keys and servers."""
    have = state.files[want.path]
    differences = files.list_differences(want, have)
    if not have or differences != ["content"]:
        return bool(differences)
    if want.path == state.path:
        return _read_unordered_values(spec, want.text or "") != _read_unordered_values(spec, have.text or "")
    with contextlib.suppress(ValueError, RecursionError):
        return json.loads(want.text or "") != json.loads(have.text or "")
    return True


def _read_unordered_values(spec: EnvSpec, text: str) -> dict[str, str]:
    keys = [*_SERVER_KEYS, *(spec.database_login.keys if spec.database_login else ())]
    return {
        key: _LIST.sub(lambda found: ",".join(sorted(found[0].split(","))), value) if key in keys else value
        for key, value in edit.read_values(text).items()
    }


def _find_database_changes(spec: EnvSpec, text: str, change: edit.Edit) -> Iterator[Risk]:
    """Yield a risk for each URL of the operator's that would lead to another database, or that may do so."""
    before, after = edit.read_values(text), edit.read_values(change.text)
    for key in change.replaced:
        if key not in spec.protected_urls or not urls.may_select_database(before[key]):
            continue
        old, new = urls.find_database(before[key]), urls.find_database(after[key])
        if old is not None and old == new:
            continue
        current = f"the database {old}" if old else "a database that Cistern cannot determine"
        loss = (
            f"Your {key} in {spec.path} selects {current}, but would select the database {new}, so the application may "
            "no longer find its data. The file was not changed."
        )
        alternative = (
            "Set app_env_redis_database to the number that the application should use"
            if key == "REDIS_URL"
            else "Check citus_database"
        )
        alternative += f", or set {key} to null in app_env to keep your line."
        yield Risk("APP_ENV_DATABASE_DIFFERS", loss, alternative, target=spec.host)


def _require_safe_access(spec: EnvSpec, state: EnvState, have: FileState, change: edit.Edit) -> None:
    """Raise Refused if the application would lose access, or would gain access to another user's secrets."""
    if not spec.owner and not spec.group and have.owner == have.group == "root" and int(have.mode, 8) & 0o004:
        problem = (
            f"{spec.path} belongs to root and all users can read it (mode {have.mode}). Passwords must not be "
            "world-readable, but the application may depend on that access"
        )
        remedy = "Set app_env_owner to the user that reads the file, even if that is root"
        raise Refused(Finding("APP_ENV_OWNER_REQUIRED", problem, remedy))
    group = spec.group or have.group
    is_shared = have.owner != "root" or (group != "root" and int(have.mode, 8) & 0o040)
    if not spec.owner and spec.has_client_key and is_shared:
        problem = f"{spec.path} belongs to {have.owner}:{group}, but only root could read the TLS client key"
        raise Refused(Finding("APP_ENV_OWNER_REQUIRED", problem, "Set app_env_owner to the application's user"))
    if state.may_be_planted and change.kept:
        problem = (
            f"{spec.path} has keys that {spec.owner} cannot read yet, and is in a directory where that user can rename "
            "any file to this name"
        )
        remedy = f"If the file is meant for that user, run `chown {quote_shell(spec.owner)} {quote_shell(state.path)}`"
        raise Refused(Finding("APP_ENV_FILE_FOREIGN", problem, remedy))


def _find_foreign_text(want: File, have: FileState | None) -> str:
    """Return the content that writing a file next to the .env file would destroy, unless Cistern wrote it."""
    text = (have and have.text) or ""
    # Files with an owner of their own are in Cistern's directories.
    return text if MARKER in (want.text or "") and MARKER not in text else ""


def _describe_update(env: File, differences: list[str], change: edit.Edit) -> list[Finding]:
    keys = {"add": change.added, "change": change.changed, "remove": change.removed}
    actions = [f"{action} {', '.join(names)}" for action, names in keys.items() if names]
    if {*differences} - {"content"}:
        actions.append(f"set the owner {env.owner}:{env.group} and the mode {env.mode}")
    return [Finding.step("APP_ENV_UPDATE", f"edit {env.path}: {each}") for each in actions or ["update the comments"]]


def _list_warnings(env: File, state: EnvState, change: edit.Edit) -> Iterator[Finding]:
    have = state.files[env.path]
    if change.replaced:
        problem = (
            f"Cistern replaces your value of {', '.join(change.replaced)} in {env.path}. Copy: {state.copies[env.path]}"
        )
        remedy = (
            "To keep your value, set its key to null in app_env. Unless this is a dry run, also restore the line from "
            "the copy"
        )
        yield Finding("APP_ENV_REPLACED", problem, remedy)
    for key, suffix in change.released.items():
        former = f"Your former value was copied to {env.path}{suffix}" if suffix else "It had no value before"
        problem = f"Cistern no longer manages {key} in {env.path}, and leaves the line with its current value. {former}"
        remedy = "Restore or delete the line if it has a password: the application can read it, and rotations skip it"
        yield Finding("APP_ENV_KEY_RELEASED", problem, remedy)
    for key in change.ambiguous:
        problem = (
            f"Your key {key} in {env.path} differs from one of Cistern's only in case. An application that ignores "
            "case, as pydantic-settings does, may load your value instead"
        )
        yield Finding("APP_ENV_KEY_AMBIGUOUS", problem, "Delete your line, or set Cistern's key to null in app_env")
    if change.dangling:
        problem = f"Your lines in {env.path} refer to {', '.join(change.dangling)}, which Cistern no longer sets"
        yield Finding("APP_ENV_REFERENCE_UNSET", problem, "Update those lines")
    if have and int(have.mode, 8) & 0o004:
        problem = (
            f"{env.path} was world-readable, and is restricted to {env.owner}:{env.group} because it has passwords"
        )
        remedy = "If the application runs as another user, set app_env_owner or app_env_group"
        yield Finding("APP_ENV_ACCESS_RESTRICTED", problem, remedy)


def _build_diff(env: File, have: FileState | None, change: edit.Edit) -> Diff:
    """Return the difference with the names of the keys, but without values or the operator's lines."""
    before = "".join(f"{key}=(old value)\n" for key in [*change.changed, *change.removed])
    after = "".join(f"{key}=(new value)\n" for key in [*change.changed, *change.added])
    return files.build_file_diff(env.with_text(after), have and dataclasses.replace(have, text=before))
