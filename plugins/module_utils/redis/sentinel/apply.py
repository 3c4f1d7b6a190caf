"""Apply the steps that redis/sentinel/plan.py has planned."""

import re
import time

from ...host import certificate, files, fs, systemd
from ...host.findings import Finding
from .. import acl, configuration, flavors, topology
from ..connection import Link, WrongPassword
from . import conf, logins
from .contract import Have, Step, Want
from .forget import reset_monitor
from .observe import check_quorum, connect_to_local_sentinel, query_instances_and_sentinels

# Suffix of the copy of a drop-in that a rollback restores. systemd reads only *.conf.
PREVIOUS = ".previous"


def apply_sentinel_step(step: Step, want: Want, have: Have, link: Link):
    """Apply one planned change to a Sentinel, such as writing a file, changing a monitor or a restart."""
    do = step["do"]
    if do in ("write", "remove") and "monitors" not in step:
        _back_up_drop_in(step, want, have)
        files.write_managed_file(
            next(file for file in want["files"] if file["path"] == step["path"]), step.get("modified")
        )
    elif do == "write":
        files.write_managed_file(
            {
                **want["conf"],
                "content": conf.build_initial_config(logins.build_config(want, have), step["monitors"], want["hooks"]),
            }
        )
    elif do == "edit":
        _update_config_file(want, have)
    elif do == "attributes":
        file = want["conf"]
        fs.set_attributes(file["path"], fs.get_owner(file["owner"], file["group"]), int(file["mode"], 8))
    elif do == "reload units":
        systemd.run_systemctl("daemon-reload")
    elif do == "enable":
        systemd.run_systemctl("enable", step["unit"])
    elif do == "start":
        _start_or_roll_back(want, have, link, None if have["first"] else have["text"])
    elif do == "restart":
        _restart_with_new_config(step, want, have, link)
    elif do == "certificate" and want["certificate"]:
        certificate.install_certificate_and_key(want["certificate"], flavors.USER)
    elif do == "client certificate":
        # The role has already installed it.
        pass
    elif do == "make password":
        acl.apply_acl_user_step(step, want["users"], None)
    elif do in ("user", "remove user"):
        acl.apply_acl_user_step(step, want["users"], link.client)
        link.client.execute_command("SENTINEL", "FLUSHCONFIG")
    elif do in logins.STEPS:
        logins.apply_step(step, want, have, link.client)
    elif do == "forget":
        _forget_removed_replicas_and_sentinels(step, want, have, link)
    else:
        reveals_password = conf.version_logs_passwords(have["running_version"] or have["version"])
        log = _get_log_path(want) if reveals_password else ""
        before = fs.stat(log).st_size if log and fs.exists(log) else 0
        try:
            _apply_step_to_running_sentinel(step, link.client, reveals_password)
        finally:
            # The password is logged even if a later argument of the command is rejected.
            mask_logged_password(log, before, step.get("set", step.get("want", {})).get("auth-pass"))


def mask_logged_password(log, before, password):
    """Mask a password in the log after byte offset `before`. Edits in place, because Sentinel keeps the file open."""
    if not (log and password):
        return
    secret = password.encode()
    with fs.open(log, "r+b") as file:
        file.seek(before if before <= fs.stat(log).st_size else 0)
        start, text = file.tell(), file.read()
        for found in re.finditer(re.escape(b" auth-pass " + secret), text):
            file.seek(start + found.end() - len(secret))
            file.write(b"*" * len(secret))


def _forget_removed_replicas_and_sentinels(step: Step, want: Want, have: Have, link: Link):
    deployment = next(each for each in want["deployments"] if each["name"] == step["name"])
    seen = query_instances_and_sentinels(want, deployment)
    # Only connected members can be discovered again.
    replicas = {*seen["nodes"][have["primaries"][step["name"]]].get("replicas", [])} & {*seen["nodes"]}
    own = topology.normalize_endpoint(have["own"]["announce-ip"], have["own"]["announce-port"])
    peers = {endpoint for endpoint, state in seen["sentinels"].items() if state["primary"]} - {want["me"], own}
    reset_monitor(link.client, step["name"], replicas, peers, step["endpoints"])


def _apply_step_to_running_sentinel(step: Step, client, reveals_password: bool):
    """Apply a step to a running Sentinel. Sentinel rewrites sentinel.conf automatically."""
    do = step["do"]
    if do == "unmonitor":
        client.execute_command("SENTINEL", "REMOVE", step["name"])
    elif do == "monitor":
        client.execute_command("SENTINEL", "MONITOR", step["name"], step["address"], step["port"], step["quorum"])
        _set_monitor_options(client, step["name"], step["set"], reveals_password)
    elif do == "set":
        _set_monitor_options(client, step["name"], step["want"], reveals_password)
    elif do == "set own":
        # One pipeline, so that the Sentinel does not connect with the new user and the old password.
        client.execute_pipeline([("SENTINEL", "CONFIG", "SET", *pair) for pair in step["want"].items()])
    elif do == "flush":
        client.execute_command("SENTINEL", "FLUSHCONFIG")


def _set_monitor_options(client, name, options, reveals_password):
    """Run SENTINEL SET. If its event `+set` would contain auth-pass, first disconnect the subscribers.

    Sentinel runs a pipeline without serving other clients in between, and subscribers reconnect.
    """
    disconnect = [("CLIENT", "KILL", "TYPE", "pubsub")] if reveals_password and "auth-pass" in options else []
    words = [word for pair in options.items() for word in pair]
    client.execute_pipeline([*disconnect, ("SENTINEL", "SET", name, *words)])


def _get_log_path(want: Want):
    return conf.get_log_file(want["conf"]["content"])


def _update_config_file(want: Want, have: Have):
    """Update sentinel.conf while the Sentinel is stopped, and return the file's previous text.

    If Cistern did not write the existing file, it is saved once with the suffix .before-cistern.
    """
    path = want["conf"]["path"]
    on_disk = files.read_file_states([path])[path]
    text = on_disk["text"] if on_disk else ""
    original = path + ".before-cistern"
    if on_disk and configuration.HEADER_MARKER not in text and not fs.lexists(original):
        fs.copy(path, original, 0o640)
    content = conf.update_config(text, logins.build_config(want, have), want["deployments"], want["hooks"])
    files.write_managed_file({**want["conf"], "content": content})
    return text


def _reconnect_to_sentinel(want: Want):
    with fs.open(want["conf"]["path"], encoding="utf-8", errors="surrogateescape") as file:
        return connect_to_local_sentinel(want, conf.parse_config(file.read()))


def _list_drop_ins(want: Want) -> list[str]:
    return [file["path"] for file in want["files"] if file.get("unit") and f"/{want['unit']}.d/" in file["path"]]


def _back_up_drop_in(step: Step, want: Want, have: Have):
    """Back up a systemd drop-in before it is replaced, so that a failed Sentinel start can be rolled back.

    The backup should be known to work. It is therefore skipped if the drop-in was modified after the Sentinel last
    started.
    """
    found, started = have["files"].get(step["path"]), have["unit"]["started"]
    is_in_use = found and (not started or found["mtime"] <= started)
    if is_in_use and step["path"] in _list_drop_ins(want) and "modified" not in step:
        fs.copy(step["path"], step["path"] + PREVIOUS)


def _start_or_roll_back(want: Want, have: Have, link: Link, previous):
    """Start the Sentinel. If that fails, roll back to `previous`, the earlier content of sentinel.conf or None."""
    kept = [path for path in _list_drop_ins(want) if fs.exists(path + PREVIOUS)]
    try:
        systemd.start_or_restart_unit("start", want["unit"], _get_log_path(want), flavors.USER, notifies=True)
        link.client = _reconnect_to_sentinel(want)
    except systemd.NotNotified:  # The Sentinel is running.
        raise
    except (RuntimeError, OSError, WrongPassword) as error:
        if previous is None:
            raise
        changed = [path for path in kept if fs.stat(path).st_mtime > have["unit"]["started"]]
        raise RuntimeError(f"{error}\n{_restore_previous_files(want, previous, changed)}") from error
    for path in kept:
        fs.unlink(path + PREVIOUS)


def _restore_previous_files(want: Want, previous, drop_ins) -> str:
    """Restore the previous files, start the Sentinel, and return a message with the outcome."""
    try:
        systemd.run_systemctl("stop", want["unit"])
        files.write_managed_file({**want["conf"], "content": previous})
        for path in drop_ins:
            fs.rename(path + PREVIOUS, path)
        systemd.run_systemctl("daemon-reload")
        systemd.start_or_restart_unit("start", want["unit"], conf.get_log_file(previous), flavors.USER, notifies=True)
    except (RuntimeError, OSError) as error:
        return (
            "[SENTINEL_ROLLBACK_FAILED] The rollback failed: the Sentinel does not start with its previous "
            f"configuration either: {error}"
        )
    return "[SENTINEL_ROLLED_BACK] The Sentinel is running on its previous configuration."


def _restart_with_new_config(step: Step, want: Want, have: Have, link: Link):
    """Stop the Sentinel, update sentinel.conf, start the Sentinel and wait for a quorum.

    Roll back if the Sentinel does not start.
    """
    client, unit = link.client, step["unit"]
    quorate = [name for name in have["monitors"] if not check_quorum(client, name)]
    client.execute_command("SENTINEL", "FLUSHCONFIG")
    systemd.run_systemctl("stop", unit)
    try:
        previous = _update_config_file(want, have)
    except OSError:
        systemd.run_systemctl("start", unit, notifies=True)
        raise
    _start_or_roll_back(want, have, link, previous)
    until = time.monotonic() + 20
    while any(check_quorum(link.client, name) for name in quorate):
        if time.monotonic() > until:
            raise RuntimeError(
                Finding(
                    "SENTINEL_QUORUM_TIMEOUT",
                    "the Sentinel cannot reach enough peers for a failover 20 s after its restart",
                )
            )
        time.sleep(0.2)
