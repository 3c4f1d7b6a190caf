"""Roll back a Redis instance's configuration after it, or another instance of its deployment, failed to start.

The previous redis.conf cannot simply be put back. Since it was replaced, the server may have received a new password,
primary or AOF state, and the old values would lock clients out or load stale data.
"""

import contextlib
import json
import os

from ...host import files, fs, systemd
from ...host.codes import strip_error_code
from ...host.findings import Finding
from .. import acl, configuration, data_files, modules
from .contract import Have, Want
from .plan import STARTUP_DIRECTIVES, diff_settings
from .setting_risks import get_settings_after_change

# CONFIG GET joins the arguments of these directives with spaces.
MULTIPLE_ARGUMENTS = (
    *("bind", "save", "client-output-buffer-limit", "oom-score-adj-values", "latency-tracking-info-percentiles"),
    *("shutdown-on-sigint", "shutdown-on-sigterm"),
)
# The guard has approved the start of a stopped server with the new values of these directives only.
GUARDED_DIRECTIVES = ("replicaof", "slaveof", "appendonly", "maxmemory", "maxmemory-policy")


class StartFailed(RuntimeError):
    """A Redis server failed to start. The other instances may fail too if restarted with the same configuration."""


def record_running_config(want: Want, have: Have, client) -> dict:
    """Record the parts of a running server's configuration that CONFIG GET omits, for a later rollback.

    Return {run_id, files, lines}: the server's run ID, its systemd drop-ins, and the rename-command and loadmodule
    lines of its redis.conf. The rollback may be needed in a later playbook run, so the record is saved in /run and
    reused until Redis restarts.
    """
    path, run_id = os.path.join(systemd.RUNTIME_DIRECTORY, f"{want['unit']}.rollback"), client.info("server")["run_id"]
    with contextlib.suppress(FileNotFoundError, ValueError), fs.open(path, encoding="utf-8") as file:
        if (record := json.load(file))["run_id"] == run_id:
            return record
    lines = [
        f"{line}\n"
        for name, arguments, line in configuration.parse_directives(_get_observed_config_text(want, have))
        if name in STARTUP_DIRECTIVES and arguments and _is_directive_in_effect(client, name, arguments)
    ]
    record = {"run_id": run_id, "files": _get_drop_ins(want, have), "lines": "".join(lines)}
    fs.makedirs(systemd.RUNTIME_DIRECTORY)
    fs.write_text(path, json.dumps(record), mode=0o600)
    return record


def _is_directive_in_effect(client, name, arguments):
    if name == "loadmodule":
        # Redis 6 does not report the paths.
        return any(
            words[0] in ("", arguments[0]) for words in modules.parse_loaded(modules.query_loaded(client)).values()
        )
    return client.execute_command("COMMAND", "INFO", arguments[0]) == [None]


def _get_observed_config_text(want, have):
    found = have["files"][want["conf"]["path"]]
    return found["text"] if found else ""


def _get_drop_ins(want, have):
    paths = [file["path"] for file in want["files"] if file.get("unit") or file.get("manager")]
    return {path: have["files"][path] for path in paths}


def build_rollback_files_for_restart(want: Want, have: Have, client) -> dict:
    """Return the configuration files to put back if a running server fails to restart with its new configuration.

    The result is {path: observed file or None}.
    """
    record, running, path = record_running_config(want, have, client), have["current"], want["conf"]["path"]
    conf = files.read_file_states([path])[path]
    new = get_settings_after_change(want, have)
    names = [
        name
        for name in diff_settings(new, running, want["aliases"])
        if name in running and name not in STARTUP_DIRECTIVES and not name.startswith(acl.KEY)
    ]
    text = conf["text"]
    if names or configuration.select_directives(text, STARTUP_DIRECTIVES) != record["lines"]:
        # Redis rejects the directives of a module that it does not load.
        unknown = new.keys() - running.keys() if new["loadmodule"] != running["loadmodule"] else ()
        text = configuration.remove_directives(text, [*names, *unknown, *STARTUP_DIRECTIVES]) + record["lines"]
        text += "".join(_format_config_line(name, running[name]) for name in names)
    if "aclfile" in names:
        users = [] if running["aclfile"] else client.execute_command("ACL", "LIST")
        text = configuration.remove_directives(text, ["user"]) + "".join(f"{user}\n" for user in users)
    return {**record["files"], path: {**conf, "text": text}}


def _format_config_line(name, value):
    return f"{name} {value if value and name in MULTIPLE_ARGUMENTS else json.dumps(value, ensure_ascii=False)}\n"


def build_rollback_files_for_start(want: Want, have: Have) -> dict:
    """Return the configuration files to put back if a stopped server fails to start with its new configuration.

    The result is {path: previous content and permissions, or None if the file did not exist}. It is {} if a rollback is
    unsafe: the previous redis.conf is invalid, uses other data files, or is the package's default, which has no
    password.
    """
    path, text, previous = want["conf"]["path"], _get_observed_config_text(want, have), have["on_disk"]
    identity = (*data_files.DEFAULTS, "cluster-enabled")
    if not previous or any(previous.get(name) != have["wanted"].get(name) for name in identity):
        return {}
    if configuration.HEADER_MARKER not in text and files.is_unmodified_package_conffile(path, text):
        return {}
    conf = files.read_file_states([path])[path]
    if conf["text"] != text:
        # The previous file may be older than a unit that needs `supervised` in it.
        names = (*GUARDED_DIRECTIVES, "supervised")
        text = configuration.remove_directives(text, names) + configuration.select_directives(conf["text"], names)
    acl_file = {fs.realpath(have["acl_file"]): have["files"][have["acl_file"]]} if have["acl_file"] else {}
    return {**_get_drop_ins(want, have), **acl_file, path: {**conf, "text": text}}


def list_changed_files(previous) -> list[str]:
    """Return the paths whose current content differs from `previous`, which is {path: observed file or None}."""
    current = files.read_file_states(previous)
    return [path for path in previous if (previous[path] or {}).get("text") != (current[path] or {}).get("text")]


def _restore_files(previous, paths):
    for path in paths:
        file = previous[path]
        files.write_managed_file(
            {**file, "path": path, "content": file["text"]} if file else {"path": path, "absent": True}
        )
    systemd.run_systemctl("daemon-reload")


def revert_config_files(previous, paths):
    """Restore the configuration files in `paths` to their `previous` content, without restarting the server."""
    _restore_files(previous, paths)
    for path in paths:
        # A drop-in that is newer than the process would cause a restart.
        if file := previous[path]:
            fs.set_attributes(path, mtime=file["mtime"])


def restore_previous_config(unit, previous, start, error) -> StartFailed:
    """Restore the `previous` configuration after a failed start, start the server, and return the error to report.

    `error` is the failure of the first start. Raises StartFailed if no file differs, or if this start fails too.
    """
    paths = list_changed_files(previous)
    if not paths:
        raise StartFailed(str(error)) from error
    try:
        systemd.run_systemctl("stop", unit)
        _restore_files(previous, paths)
        start()
    except (RuntimeError, OSError) as second_error:
        raise StartFailed(
            Finding(
                "REDIS_ROLLBACK_FAILED",
                "The server is down. It starts with neither the new nor the previous configuration."
                f"\nNew configuration: {error}\nPrevious configuration: {second_error}",
            )
        ) from error
    return StartFailed(
        f"[REDIS_CONFIG_ROLLED_BACK] The server did not start with the new {', '.join(paths)}: "
        f"{strip_error_code(error)}\n"
        "The previous configuration was restored, and the server is running with it. Fix the cause before the next run."
    )
