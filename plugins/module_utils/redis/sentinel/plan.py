"""Plan the changes that make a Sentinel match the inventory. Does no I/O.

Each step belongs to a phase, and all Sentinels finish a phase before the next one begins. This keeps them connected
while their login changes: all accept both logins, then all use the new one, then all revoke the old one.
"""

import typing

from ...host import files
from ...host.contract import WantedFile
from .. import acl, tls, topology
from . import conf, logins
from .contract import Have, Monitor, MonitoredDeployment, Reason, Step, Want
from .validation import validate_settings

# The `move` phase enables or disables TLS on one Sentinel at a time, so that clients can always reach one.
PHASES = ("change", "rotate", "move", "restart", "reset", "finish", "forget")
PASSWORD = "requirepass"


def plan_sentinel_changes(want: Want, have: Have) -> list[Step]:
    """Return the ordered steps that make the Sentinel match the inventory, or [] if it already does."""
    validate_settings(want, have)
    steps = sorted(_plan_steps(want, have), key=lambda step: PHASES.index(step["phase"]))
    if not has_failed_instance_or_sentinel(want):
        return steps
    # After a failure, only the monitors of unaffected deployments change. They may need the Sentinel to be started.
    unaffected = _list_monitors_without_failures(want)
    may_start = bool(unaffected) and have["running_version"] is None
    return [
        step
        for step in steps
        if (step["name"] in unaffected if step["do"] in ("monitor", "unmonitor", "set") else may_start)
    ]


def has_failed_instance_or_sentinel(want: Want) -> bool:
    """Whether an Ansible task has failed in this run on the host of a monitored Redis instance or of a Sentinel."""
    members = (member for each in want["deployments"] for member in each["nodes"] + each["sentinels"])
    return bool(want["failed_hosts"]) and any(member["host"] in want["failed_hosts"] for member in members)


def _list_monitors_without_failures(want: Want) -> list[str]:
    """Return the names of the Sentinel monitors whose Redis hosts have had no failed task in this playbook run."""
    failed = want["failed_hosts"]
    return [each["name"] for each in want["deployments"] if not any(node["host"] in failed for node in each["nodes"])]


def _plan_steps(want: Want, have: Have) -> list[Step]:
    text = want["conf"]["content"]
    wanted = conf.parse_config(conf.adapt_to_version(text, have["running_version"] or have["version"]))
    steps = [_build_step("make password", name=name) for name in have["no_password"]] + _plan_file_changes(want, have)
    if have["certificate"]:
        steps.append(_build_step("certificate", why=[{"name": have["certificate"]}]))
    if have["client_certificate"]:
        steps.append(_build_step("client certificate", why=[{"name": have["client_certificate"]}]))
    why = _find_restart_reasons(want, have, wanted)
    at_start = [reason["name"] for reason in why]
    changes = _plan_live_changes(want, have, wanted, at_start)
    enable = [] if have["unit"]["enabled"] == "enabled" else [_build_step("enable", unit=want["unit"])]
    if have["running_version"] is None:
        start = [_build_step("start", unit=want["unit"])]
        is_written = (have["first"] or bool(why)) and not logins.must_keep_in_file(want, have)
        users = _plan_user_changes(want, logins.predict_state_after_write(want, have) if is_written else have)
        if have["first"]:
            names = [name for name in _list_monitors_without_failures(want) if _can_add_monitor(name, have)]
            monitors = [_build_monitor_definition(each, have) for each in want["deployments"] if each["name"] in names]
            steps.append(_build_step("write", path=want["conf"]["path"], monitors=monitors))
            return steps + start + enable + users
        edit = (
            [_build_step("edit", path=want["conf"]["path"], why=why)]
            if why
            else _plan_config_file_permissions(want, have)
        )
        return steps + edit + start + enable + changes + users
    if why and not have["blocked"]:
        phase = "move" if "tls-replication" in at_start else "restart"
        steps.append(_build_step("restart", phase, unit=want["unit"], why=why))
    steps += _plan_config_file_permissions(want, have) + changes + enable + _plan_user_changes(want, have)
    steps += _plan_file_removal(want, have) + (
        _plan_reset_for_servers_not_in_inventory(want, have) if want["forget"] else _plan_stale_replica_removal(have)
    )
    return steps


def list_monitors_to_query(want: Want, have: Have) -> list[str]:
    """Return the names of the Sentinel monitors whose current primary must be looked up before applying changes."""
    names = _list_monitors_without_failures(want)
    steps = plan_sentinel_changes(want, have)
    if any(step["do"] in ("restart", "write") for step in steps):
        return sorted(names)
    return sorted({step["name"] for step in steps if "name" in step and step["name"] in names})


def _build_step(do, phase="change", **more) -> Step:
    return typing.cast("Step", {"do": do, "phase": phase, **more})


# -- Files


def _plan_file_changes(want: Want, have: Have) -> list[Step]:
    changed = [file for file in want["files"] if files.list_differences(file, have["files"].get(file["path"]))]
    steps = [
        _build_step("write", path=file["path"], **_keep_mtime_if_only_comments_change(file, have))
        for file in changed
        if not file.get("absent")
    ]
    if have["unit"]["reload"] or any(file.get("unit") or file.get("manager") for file in changed):
        steps.append(_build_step("reload units"))
    return steps


def _keep_mtime_if_only_comments_change(file: WantedFile, have: Have):
    """Return a unit file's current mtime if only its comments change. A newer mtime would trigger a restart.

    The result is {modified: mtime}, or {} for any other change.
    """
    found = have["files"].get(file["path"])
    if not found or not file.get("unit"):
        return {}
    same = files.strip_comments(file["content"]) == files.strip_comments(found["text"])
    return {"modified": found["mtime"]} if same else {}


def _plan_file_removal(want: Want, have: Have) -> list[Step]:
    """Return the steps that remove files. They run last, because Sentinel cannot start if a hook script is missing."""
    return [
        _build_step("remove", phase="finish", path=file["path"])
        for file in want["files"]
        if file.get("absent") and have["files"].get(file["path"])
    ]


def find_replicas_and_sentinels_not_in_inventory(each: MonitoredDeployment, have: Have) -> dict[str, list[str]]:
    """Return the replicas and peer Sentinels that this Sentinel lists but that are not in the inventory.

    The result is {"replica": endpoints, "sentinel": endpoints}.
    """
    knows, expected = have["knows"].get(each["name"], {}), have["expected"][each["name"]]
    return {kind: [endpoint for endpoint in knows.get(kind, []) if endpoint not in expected[kind]] for kind in expected}


def _plan_reset_for_servers_not_in_inventory(want: Want, have: Have) -> list[Step]:
    """Return the SENTINEL RESET steps that remove replicas and Sentinels which are not in the inventory.

    Sentinel would otherwise count them indefinitely.
    """
    found = {
        each["name"]: find_replicas_and_sentinels_not_in_inventory(each, have)
        for each in want["deployments"]
        if each["name"] not in have["blocked"]
    }
    return [
        _build_step("forget", phase="forget", name=name, endpoints=sorted(unknown["replica"] + unknown["sentinel"]))
        for name, unknown in found.items()
        if any(unknown.values())
    ]


def _plan_stale_replica_removal(have: Have) -> list[Step]:
    """Return the SENTINEL RESET steps that remove the old endpoints of replicas whose address has changed.

    Promoting a replica that is listed twice breaks the failover.
    """
    return [
        _build_step("forget", "reset", name=name, endpoints=endpoints)
        for name, endpoints in have["stale"].items()
        if endpoints and name not in have["blocked"]
    ]


def list_unmanaged_monitors(want: Want, have: Have) -> list[str]:
    """Return the monitors that belong to no deployment of the inventory. They are never changed or removed."""
    wanted = [each["name"] for each in want["deployments"]]
    return [
        name
        for name, monitor in have["monitors"].items()
        if name not in wanted and {"name": name, "endpoint": conf.get_primary(monitor)} not in want["retired"]
    ]


def _plan_config_file_permissions(want: Want, have: Have) -> list[Step]:
    found = have["files"].get(want["conf"]["path"])
    differs = found and files.list_differences({**want["conf"], "content": None}, found)
    return [_build_step("attributes", path=want["conf"]["path"])] if differs else []


# -- Changes that require a restart


def _find_restart_reasons(want: Want, have: Have, wanted) -> list[Reason]:
    """Return the configuration changes that take effect only after a restart of the Sentinel."""
    if have["first"] and have["running_version"] is None:
        return []
    is_live_configurable = have["running_version"] is not None and conf.supports_runtime_config_changes(
        have["running_version"]
    )
    why: list[Reason] = [] if have["ours"] else [{"name": f"{want['conf']['path']} was not written by Cistern"}]
    why += [
        _build_restart_reason(name, have["settings"].get(name), args)
        for name, args in wanted["settings"].items()
        if not conf.is_same_setting(name, args, have["settings"].get(name), have["version"])
    ]
    surplus = [name for name in conf.TLS if name in have["settings"] and name not in wanted["settings"]]
    why += [_build_restart_reason(name, have["settings"][name], []) for name in surplus]
    moved = any(reason["name"] in ("port", "tls-port", "bind") for reason in why)
    why += [
        {"name": option, "have": have["own"].get(option), "want": value}
        for option, value in wanted["own"].items()
        if have["own"].get(option) != value
        and (not is_live_configurable or (moved and option.startswith("announce-") and option != "announce-hostnames"))
    ]
    if not is_live_configurable and _must_write_logins(want, have):
        why.append({"name": PASSWORD, "have": "", "want": ""})
    for each in want["deployments"]:
        monitor = have["monitors"].get(each["name"], {})
        why += [
            {"name": f"{each['name']} {option}", "have": monitor.get(option, ""), "want": path}
            for option, path in want["hooks"].items()
            if monitor.get(option, "") != path
        ]
    return why + _find_unit_restart_reasons(want, have)


def _must_write_logins(want: Want, have: Have) -> bool:
    """Whether the logins in sentinel.conf must be replaced, for a Sentinel that is stopped or has no ACLs."""
    if not conf.supports_runtime_config_changes(have["running_version"] or have["version"]):
        return have["default"]["passwords"] != [conf.hash_password(want["password"])]
    return bool(logins.plan_changes(want, have)) and not logins.must_keep_in_file(want, have)


def _build_restart_reason(name, before, after) -> Reason:
    return {"name": name, "have": None if before is None else " ".join(before), "want": " ".join(after)}


def _find_unit_restart_reasons(want: Want, have: Have) -> list[Reason]:
    if have["running_version"] is None:
        return []
    why: list[Reason] = []
    if have["version"] != have["running_version"]:
        why.append({"name": "version", "have": have["running_version"], "want": have["version"]})
    elif have["unit"]["replaced"]:
        why.append({"name": f"{have['unit']['replaced']} was replaced by an upgrade"})
    if "tls-port" in have["settings"] and (have["certificate"] or have["unread"]):
        why.append({"name": "Sentinel loads its certificate only at startup"})
    for file in want["files"]:
        found = have["files"].get(file["path"])
        changed = files.list_differences(file, found) and not _keep_mtime_if_only_comments_change(file, have)
        if file.get("unit") and (changed or (found and found["mtime"] > have["unit"]["started"])):
            why.append({"name": file["path"]})
    return why


# -- Runtime changes


def _can_add_monitor(name, have: Have) -> bool:
    return name not in have["blocked"] and name not in have["unknown"]


def _build_monitor_definition(each: MonitoredDeployment, have: Have) -> Monitor:
    address, port = have["primaries"][each["name"]].rsplit(" ", 1)
    return {
        "name": each["name"],
        "address": address,
        "port": port,
        "quorum": each["quorum"],
        "set": _get_monitor_settings(each),
    }


def _get_monitor_settings(each: MonitoredDeployment) -> dict[str, str]:
    return {"auth-pass": each["auth_pass"], **{name: str(value) for name, value in each["settings"].items()}}


def _plan_live_changes(want: Want, have: Have, wanted, at_start) -> list[Step]:
    """Return the steps that reconfigure a running Sentinel: SENTINEL REMOVE, CONFIG SET, MONITOR and SET.

    Options for host names are set before any monitor is added.
    """
    kept = {*have["blocked"], *list_unmanaged_monitors(want, have), *[each["name"] for each in want["deployments"]]}
    steps = [_build_step("unmonitor", name=name) for name in have["monitors"] if name not in kept]
    own = {
        option: value
        for option, value in wanted["own"].items()
        if have["own"].get(option) != value and option not in at_start
    }
    if own:
        steps.append(_build_step("set own", have={option: have["own"].get(option) for option in own}, want=own))
    for each in want["deployments"]:
        monitor = have["monitors"].get(each["name"])
        moved = "tls-replication" not in at_start and conf.get_primary(
            monitor or {}
        ) in topology.map_tls_and_plaintext_endpoints_to_inventory(each["nodes"])
        if moved and _can_add_monitor(each["name"], have):
            steps.append(_build_step("unmonitor", name=each["name"]))
            monitor = None
        if monitor is None:
            steps += (
                [_build_step("monitor", **_build_monitor_definition(each, have))]
                if _can_add_monitor(each["name"], have)
                else []
            )
        elif each["name"] not in have["blocked"]:
            steps += _plan_monitor_settings(
                each, monitor, tls.MIGRATION_FAILOVER_TIMEOUT[:1] if "tls-replication" in at_start else ()
            )
    return steps


def _plan_monitor_settings(each: MonitoredDeployment, monitor, deferred) -> list[Step]:
    # Options that were removed from the inventory revert to Sentinel's defaults.
    defaults = {option: conf.DEFAULTS[option] for option in ("auth-user", "master-reboot-down-after-period")}
    wanted = {**defaults, "quorum": str(each["quorum"]), **_get_monitor_settings(each)}
    found = {**defaults, **monitor, **{option: wanted.get(option) for option in deferred}}
    drift = {option: value for option, value in wanted.items() if found.get(option, "") != value}
    if not drift:
        return []
    return [
        _build_step("set", name=each["name"], have={option: monitor.get(option, "") for option in drift}, want=drift)
    ]


def _plan_user_changes(want: Want, have: Have) -> list[Step]:
    """Return the steps that change the Sentinel's logins and other ACL users, and save them to sentinel.conf."""
    if not conf.supports_runtime_config_changes(have["running_version"] or have["version"]):
        return []
    steps = [_build_step(**step) for step in acl.plan_acl_user_changes(have["users"], have["users_running"])]
    steps += logins.plan_changes(want, have)
    is_saved = have["users_on_disk"] or any(step["phase"] == "change" for step in steps)
    return steps if is_saved else [_build_step("flush", path=want["conf"]["path"]), *steps]
