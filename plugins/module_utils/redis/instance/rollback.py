"""Roll back a Redis instance's configuration after it, or another instance of its deployment, failed to start.

The previous redis.conf cannot simply be put back. Since it was replaced, the server may have received a new password,
primary or AOF state, and the old values would lock clients out or load stale data.
"""

from __future__ import annotations

import contextlib
import dataclasses
import errno
import json
import os
from collections.abc import Callable, Iterable
from dataclasses import dataclass

from ...host import files, fs, records, systemd
from ...host.files import File, FileState
from ...host.findings import Finding
from .. import acl, configuration, data_files, modules
from ..acl_file import grant_full_rules_to_default_user
from ..client import Client
from .setting_risks import get_settings_after_change
from .spec import InstanceSpec
from .state import STARTUP_DIRECTIVES, InstanceState, diff_settings

# CONFIG GET joins the arguments of these directives with spaces.
MULTIPLE_ARGUMENTS = (
    *("bind", "save", "client-output-buffer-limit", "oom-score-adj-values", "latency-tracking-info-percentiles"),
    *("shutdown-on-sigint", "shutdown-on-sigterm"),
)
# The guard has approved the start of a stopped server with the new values of these directives only.
GUARDED_DIRECTIVES = ("replicaof", "slaveof", "appendonly", "maxmemory", "maxmemory-policy")
# These protect the data in the deployment's current mode, which may be newer than the server's process.
PROTECTIVE_DROP_INS = ("cistern-restart.conf", "cistern-start-guard.conf")
AOF_CHECK_DROP_IN = "cistern-verify-aof.conf"

# {path: the content and permissions to put back, or None if the file did not exist}
Files = dict[str, "FileState | None"]


class StartFailed(RuntimeError):
    """A Redis server failed to start. The other instances may fail too if restarted with the same configuration."""


@dataclass(frozen=True)
class RunningConfig:
    """The parts of a running server's configuration that CONFIG GET omits."""

    run_id: str
    # Its systemd drop-ins.
    files: dict[str, FileState | None]
    # The rename-command and loadmodule lines of its redis.conf.
    lines: str


def require_file(path: str) -> FileState:
    """Return the current state of a file. Raises FileNotFoundError."""
    if found := files.read_file_state(path):
        return found
    raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), path)


def record_running_config(spec: InstanceSpec, state: InstanceState, client: Client) -> RunningConfig:
    """Record a running server's configuration for a later rollback.

    The rollback may be needed in a later playbook run, so the record is saved in /run and reused until Redis restarts.
    """
    path = os.path.join(systemd.RUNTIME_DIRECTORY, f"{spec.unit}.rollback")
    run_id = client.info("server").get_text("run_id")
    with contextlib.suppress(FileNotFoundError, ValueError), fs.open(path, encoding="utf-8") as file:
        if (record := records.load(RunningConfig, json.load(file))).run_id == run_id:
            return record
    lines = [
        f"{line}\n"
        for name, arguments, line in configuration.parse_directives(state.get_text(spec.conf.path))
        if name in STARTUP_DIRECTIVES and arguments and _is_directive_in_effect(client, name, arguments)
    ]
    record = RunningConfig(run_id, _get_drop_ins(spec, state), "".join(lines))
    fs.makedirs(systemd.RUNTIME_DIRECTORY)
    fs.write_text(path, json.dumps(records.dump(record)), mode=0o600)
    return record


def _is_directive_in_effect(client: Client, name: str, arguments: list[str]) -> bool:
    if name == "loadmodule":
        # Redis 6 does not report the paths.
        return any(
            words[0] in ("", arguments[0]) for words in modules.parse_loaded(modules.query_loaded(client)).values()
        )
    return client.execute_command("COMMAND", "INFO", arguments[0]) == [None]


def _get_drop_ins(spec: InstanceSpec, state: InstanceState) -> Files:
    paths = [file.path for file in spec.files if file.needs_restart or file.needs_daemon_reload]
    return {path: state.files[path] for path in paths if os.path.basename(path) not in PROTECTIVE_DROP_INS}


def build_rollback_files_for_restart(spec: InstanceSpec, state: InstanceState, client: Client) -> Files:
    """Return the configuration files to put back if a running server fails to restart with its new configuration."""
    record, running, conf = record_running_config(spec, state, client), state.current, require_file(spec.conf.path)
    new = get_settings_after_change(spec, state)
    names = [
        name
        for name in diff_settings(new, running, spec.aliases)
        if name in running and name not in STARTUP_DIRECTIVES and not name.startswith(acl.KEY)
    ]
    text = conf.text or ""
    if names or configuration.select_directives(text, STARTUP_DIRECTIVES) != record.lines:
        # Redis rejects the directives of a module that it does not load.
        unknown = new.keys() - running.keys() if new["loadmodule"] != running["loadmodule"] else set()
        text = configuration.remove_directives(text, [*names, *unknown, *STARTUP_DIRECTIVES]) + record.lines
        text += "".join(_format_config_line(name, running[name]) for name in names)
    if "aclfile" in names:
        users = [] if running["aclfile"] else client.execute_command("ACL", "LIST")
        text = configuration.remove_directives(text, ["user"]) + "".join(f"{user}\n" for user in users)
    if new["loadmodule"] != running["loadmodule"]:
        # It also rejects ACL rules with that module's commands.
        text = acl.remove_commands(text, state.missing_commands)
    # The AOF check comes and goes with `appendonly`, which may have changed at runtime since the record.
    drop_ins = {
        path: file
        for path, file in record.files.items()
        if os.path.basename(path) != AOF_CHECK_DROP_IN or (file and running["appendonly"] == "yes")
    }
    return {**drop_ins, spec.conf.path: dataclasses.replace(conf, text=text)}


def _format_config_line(name: str, value: str) -> str:
    return f"{name} {value if value and name in MULTIPLE_ARGUMENTS else json.dumps(value, ensure_ascii=False)}\n"


def build_rollback_files_for_start(spec: InstanceSpec, state: InstanceState) -> Files:
    """Return the configuration files to put back if a stopped server fails to start with its new configuration.

    The result is {} if a rollback is unsafe: the previous redis.conf is invalid, uses other data files, or is the
    package's default, which has no password.
    """
    path, text, previous = spec.conf.path, state.get_text(spec.conf.path), state.on_disk
    identity = (*data_files.DEFAULTS, "cluster-enabled")
    if not previous or any(previous.get(name) != state.wanted.get(name) for name in identity):
        return {}
    if files.HEADER_MARKER not in text and files.is_unmodified_package_conffile(path, text):
        return {}
    conf = require_file(path)
    if conf.text != text:
        # The previous file may be older than a unit that needs `supervised` in it.
        names = (*GUARDED_DIRECTIVES, "supervised")
        text = configuration.remove_directives(text, names) + configuration.select_directives(conf.text or "", names)
        text = grant_full_rules_to_default_user(text)
    acl_file = {fs.realpath(state.acl_file): state.files[state.acl_file]} if state.acl_file else {}
    return {**_get_drop_ins(spec, state), **acl_file, path: dataclasses.replace(conf, text=text)}


def list_changed_files(previous: Files) -> list[str]:
    """Return the paths whose current content differs from `previous`."""

    def get_text(file: FileState | None) -> str | None:
        return file.text if file else None

    return [path for path, file in previous.items() if get_text(file) != get_text(files.read_file_state(path))]


def _restore_files(previous: Files, paths: Iterable[str]) -> None:
    for path in paths:
        if file := previous[path]:
            files.write_managed_file(File(path, file.owner, file.group, file.mode, file.text))
        else:
            fs.unlink(path, missing_ok=True)
    systemd.run_systemctl("daemon-reload")


def revert_config_files(previous: Files, paths: list[str]) -> None:
    """Restore the configuration files in `paths` to their `previous` content, without restarting the server."""
    _restore_files(previous, paths)
    for path in paths:
        # A drop-in that is newer than the process would cause a restart.
        if file := previous[path]:
            fs.set_attributes(path, mtime=file.mtime)


def restore_previous_config(unit: str, previous: Files, start: Callable[[], None], error: Exception) -> StartFailed:
    """Restore the `previous` configuration after a failed start, start the server, and return the error to report.

    `error` is the failure of the first start. Raises StartFailed if no file differs, or if this start fails too.
    """
    paths, cause = list_changed_files(previous), Finding.from_error("HOST_STEP_FAILED", error)
    if not paths:
        raise StartFailed(cause) from error
    try:
        systemd.run_systemctl("stop", unit)
        _restore_files(previous, paths)
        start()
    except (RuntimeError, OSError) as second_error:
        raise StartFailed(systemd.explain_failed_rollback("REDIS_ROLLBACK_FAILED", error, second_error)) from error
    problem = (
        f"{cause.problem.removesuffix('.')}. The server did not start with the new {', '.join(paths)}, and runs with "
        "its previous configuration"
    )
    return StartFailed(Finding("REDIS_CONFIG_ROLLED_BACK", problem, cause.remedy, values=cause.values))
