"""Plan the changes that make a Redis instance match the inventory. Does no I/O."""

from ...host import files, kernel, secrets
from ...host.contract import WantedFile
from .. import acl, configuration
from . import access, endpoint_change, replication
from .contract import Have, Settings, Step, Want
from .persistence import needs_aof_rewrite

# Always changed at runtime. After a change in the file and a restart, the server would load an empty AOF.
APPEND_ONLY = "appendonly"
# Startup-only directives that CONFIG GET does not report. They are observed through their effects.
STARTUP_DIRECTIVES = ("rename-command", "loadmodule")
# Steps that briefly interrupt service.
RESTART = ("switch over", "restart")
# File descriptors that the server reserves (CONFIG_MIN_RESERVED_FDS in src/server.h).
RESERVED_DESCRIPTORS = 32


def diff_settings(want: Settings, have: Settings, aliases):
    """Return {directive: (current, wanted)} for the settings that differ, ignoring aliases."""
    old = {other for other, name in aliases.items() if name in want}
    return {
        name: (have.get(name), wanted)
        for name, wanted in sorted(want.items())
        if name not in old and have.get(name) != wanted
    }


def plan_instance_changes(want: Want, have: Have) -> list[Step]:
    """Return the ordered steps that make the Redis instance match the inventory, or [] if it already does."""
    steps = _plan_kernel_settings(want, have) + [{"do": "make password", "name": name} for name in have["no_password"]]
    changed = [file for file in want["files"] if files.list_differences(file, have["files"].get(file["path"]))]
    steps += [
        {
            "do": "remove" if file.get("absent") else "write",
            "path": file["path"],
            **_keep_mtime_if_only_comments_change(file, have),
        }
        for file in changed
    ]
    if have["unit"]["reload"] or any(file.get("unit") or file.get("manager") for file in changed):
        steps.append({"do": "reload units"})
    if have["certificate"]:
        steps.append({"do": "certificate", "why": [have["certificate"]]})
    if have["client_certificate"]:
        steps.append({"do": "client certificate", "why": [have["client_certificate"]]})
    conf = _plan_config_file(want, have)
    running = have["running"]
    return steps + (_plan_start(want, have, conf) if running is None else _plan_live_changes(want, have, running, conf))


def _keep_mtime_if_only_comments_change(file: WantedFile, have: Have):
    """Return a unit file's current mtime if only its comments change. A newer mtime would trigger a restart.

    The result is {modified: mtime}, or {} for any other change.
    """
    found = have["files"].get(file["path"])
    if not found or not file.get("unit") or file.get("absent"):
        return {}
    same = files.strip_comments(file.get("content")) == files.strip_comments(found["text"])
    return {"modified": found["mtime"]} if same else {}


def _plan_kernel_settings(want: Want, have: Have) -> list[Step]:
    if have["container"]:
        return []
    return [
        {"do": "kernel", "name": name, "have": have["kernel"][name], "want": value}
        for name, value in want["kernel"].items()
        if name in have["kernel"] and not kernel.is_kernel_setting_sufficient(name, have["kernel"][name], value)
    ]


def _plan_config_file(want: Want, have: Have) -> list[Step]:
    """Return the step that writes redis.conf, or []. Files are compared by their parsed settings."""
    attributes = files.list_differences({**want["conf"], "content": None}, have["files"].get(want["conf"]["path"]))
    same = have["on_disk"] is not None and not diff_settings(have["wanted"], have["on_disk"], want["aliases"])
    primary = replication.select_primary_to_replicate(want, have)
    if have["wrong_default"] or _lacks_supervised(want, have) or (primary is not None and primary != have["replicaof"]):
        same = False
    step: Step = {"do": "write", "path": want["conf"]["path"]}
    if primary is not None:
        step["replicaof"] = primary
    return [] if same and not attributes else [step]


def _lacks_supervised(want: Want, have: Have) -> bool:
    """Whether the existing redis.conf would not make the server notify systemd. Parsed settings omit this directive."""
    found = have["files"].get(want["conf"]["path"])
    old, new = (
        configuration.get_directive_value(text or "", "supervised", "").lower() in ("auto", "systemd")
        for text in (found and found["text"], want["conf"]["content"])
    )
    return new and not old


def _plan_start(want: Want, have: Have, conf: list[Step]) -> list[Step]:
    steps = list(conf)
    enable: list[Step] = [] if have["unit"]["enabled"] == "enabled" else [{"do": "enable", "unit": want["unit"]}]
    start: list[Step] = [{"do": "start", "unit": want["unit"]}]
    if not have["version"]:
        return steps + start + enable
    if have["acl_default"]:
        acl.validate_default_user_password(have["acl_file"], have["acl_default"], want["password"])
    before = have["current"][APPEND_ONLY]
    after = have["wanted"][APPEND_ONLY]
    users = access.plan_acl_file_update(have) if have["acl_file"] else []
    if have["stored"] and before != after:
        # The data is in the old persistence format. Start with the old value, then switch at runtime.
        write: Step = conf[0] if conf else {"do": "write", "path": want["conf"]["path"]}
        return [*users, {**write, "appendonly": before}, *start, *enable, {"do": "append only", "to": after}, write]
    return users + steps + start + enable


def _plan_live_changes(want: Want, have: Have, running: Settings, conf: list[Step]) -> list[Step]:
    drift = diff_settings(have["wanted"], running, want["aliases"])
    steps = access.plan_steps_before_tls_change(want, have, running, drift)
    live = {
        name: pair
        for name, pair in drift.items()
        if name in running
        and not _needs_restart(name, pair, want, have)
        and not _is_setting_applied_by_separate_step(name)
    }
    if live:
        steps.append(
            {
                "do": "set",
                "have": {name: pair[0] for name, pair in live.items()},
                "want": {name: pair[1] for name, pair in live.items()},
            }
        )
    if APPEND_ONLY in drift:
        steps.append({"do": "append only", "to": drift[APPEND_ONLY][1]})
    elif conf and _may_fail_to_replay_aof(want, have, running):
        # Once the file is written, a crash or reboot would replay the AOF with it.
        steps.append({"do": "rewrite aof"})
    steps += (
        access.plan_acl_and_password_changes(want, have, running, drift)
        + replication.plan_attach_to_primary(want, have)
        + conf
    )
    steps += endpoint_change.plan_replica_reconnect(want, have)
    if have["unit"]["enabled"] != "enabled":
        steps.append({"do": "enable", "unit": want["unit"]})
    return steps + _plan_restart(want, have, running, drift)


def _may_fail_to_replay_aof(want: Want, have: Have, running: Settings):
    """Whether the new redis.conf may be unable to replay the current AOF, for example after a command is renamed.

    Since Redis 7.0, COMMAND LIST shows a renamed command under its original name, so the files are also compared.
    """
    found = have["files"].get(want["conf"]["path"])
    old, new = (
        configuration.select_directives(text or "", STARTUP_DIRECTIVES)
        for text in (found and found["text"], want["conf"]["content"])
    )
    return running[APPEND_ONLY] == "yes" and (old != new or needs_aof_rewrite(running, have["wanted"]))


def _is_setting_applied_by_separate_step(name):
    return name == APPEND_ONLY or name.startswith(acl.KEY)


def _needs_restart(name, pair, want: Want, have: Have):
    """Whether a change requires a restart. This includes raising maxclients above the process's descriptor limit."""
    return (
        name in want["immutable"]
        or name in STARTUP_DIRECTIVES
        or (name == "maxclients" and int(pair[1]) + RESERVED_DESCRIPTORS > have["descriptors"])
    )


def _plan_restart(want: Want, have: Have, running: Settings, drift) -> list[Step]:
    """Return the steps that restart Redis, with the reasons, or [] if no restart is needed.

    If restarts are not allowed yet (want["restart"] is false), return a step that only reports the pending restart.
    """
    why = [
        name
        if name in STARTUP_DIRECTIVES
        else f"{name}: {secrets.mask_setting(name, pair[0])} -> {secrets.mask_setting(name, pair[1])}"
        for name, pair in drift.items()
        if name in running and _needs_restart(name, pair, want, have)
    ]
    if have["version"] != have["running_version"]:
        why.append(f"version: {have['running_version']} -> {have['version']}")
    elif have["unit"]["replaced"]:
        why.append(f"{have['unit']['replaced']} was replaced by an upgrade")
    for file in want["files"]:
        found = have["files"].get(file["path"])
        changed = files.list_differences(file, found) and not _keep_mtime_if_only_comments_change(file, have)
        if file.get("unit") and (changed or (found and found["mtime"] > have["unit"]["started"])):
            why.append(file["path"])
    if want["force_restart"]:
        why.append("requested")
    if not why:
        return []
    if not want["restart"]:
        return [{"do": "report", "unit": want["unit"], "why": why}]
    restart: Step = {"do": "restart", "unit": want["unit"], "why": why}
    if replication.needs_switchover(want, have):
        return [{"do": "switch over"}, restart]
    is_primary = not have["state"] or have["state"]["role"] == "primary"
    if is_primary and have["keys"] and running["save"] == "" and running[APPEND_ONLY] == "no":
        restart["carry"] = True
    return [restart]


def select_restart_steps(steps: list[Step], want: Want, with_file=True) -> list[Step]:
    """Return the planned steps that belong to the restart of Redis, or [] if no restart is planned.

    A switchover runs CONFIG REWRITE, so redis.conf must be written between the switchover and the restart. The result
    therefore includes that write, unless `with_file` is false or the operator requested the restart.
    """
    if not any(step["do"] in RESTART for step in steps):
        return []
    files_read = [want["conf"]["path"]] if with_file and not want["force_restart"] else []
    return [step for step in steps if step["do"] in RESTART or step.get("path") in files_read]
