"""What to do so that a Sentinel is what the inventory says: pure, so that each decision is a test case.

A step belongs to a phase. All Sentinels finish one before any begins the next, so they keep talking to each other while
their password changes: each accepts both, then each uses the new one, then each forgets the old one.
"""

import typing

from ansible_collections.cistern.core.plugins.module_utils.host import files
from ansible_collections.cistern.core.plugins.module_utils.host.contract import WantedFile
from ansible_collections.cistern.core.plugins.module_utils.redis import tls as redis_tls
from ansible_collections.cistern.core.plugins.module_utils.redis import users as redis_users
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel import conf
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel.contract import (
    Have,
    Monitor,
    Reason,
    Step,
    Want,
    Watched,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel.refused import refuse

# To TLS and back they `move` one after the other: clients are answered all the while.
PHASES = ("change", "rotate", "move", "restart", "reset", "finish", "forget")
PASSWORD = "requirepass"


def plan(want: Want, have: Have) -> list[Step]:
    """Return the steps, in order. Empty means that all is as it should be."""
    refuse(want, have)
    steps = _plan_steps(want, have)
    if not has_failed_member(want):
        return steps
    # After a failure, only the monitors of unaffected deployments change. They may need the Sentinel to be started.
    unaffected = _list_unaffected(want)
    may_start = bool(unaffected) and have["running_version"] is None
    return [
        step
        for step in steps
        if (step["name"] in unaffected if step["do"] in ("monitor", "unmonitor", "set") else may_start)
    ]


def has_failed_member(want: Want) -> bool:
    """Whether a monitored instance or another Sentinel has failed in this run."""
    members = (member for each in want["deployments"] for member in each["nodes"] + each["sentinels"])
    return bool(want["failed_hosts"]) and any(member["host"] in want["failed_hosts"] for member in members)


def _list_unaffected(want: Want) -> list[str]:
    """Return the monitors without an instance that has failed in this run."""
    failed = want["failed_hosts"]
    return [each["name"] for each in want["deployments"] if not any(node["host"] in failed for node in each["nodes"])]


def _plan_steps(want: Want, have: Have) -> list[Step]:
    text = want["conf"]["content"]
    wanted = conf.read(conf.known_to(text, have["running_version"] or have["version"]))
    steps = [_step("make password", name=name) for name in have["no_password"]] + _files(want, have)
    due = {"certificate": have["certificate"], "client certificate": have["client_certificate"]}
    steps += [_step(do, why=[{"name": reason}]) for do, reason in due.items() if reason]
    why = _only_at_start(want, have, wanted)
    at_start = [reason["name"] for reason in why]
    changes = _changes(want, have, wanted, at_start)
    enable = [] if have["unit"]["enabled"] == "enabled" else [_step("enable", unit=want["unit"])]
    if have["running_version"] is None:
        start = [_step("start", unit=want["unit"])]
        if have["first"]:
            names = [name for name in _list_unaffected(want) if _may_add(name, have)]
            monitors = [_monitor(each, have) for each in want["deployments"] if each["name"] in names]
            steps.append(_step("write", path=want["conf"]["path"], monitors=monitors))
            return steps + start + enable + _users(want, have)
        edit = [_step("edit", path=want["conf"]["path"], why=why)] if why else _attributes(want, have)
        return steps + edit + start + enable + changes + _users(want, have)
    if why and not have["blocked"]:
        phase = "move" if "tls-replication" in at_start else "restart"
        steps.append(_step("restart", phase, unit=want["unit"], why=why))
    steps += _attributes(want, have) + changes + enable + _users(want, have) + _passwords(want, have, wanted)
    steps += _removed(want, have) + (_forgotten(want, have) if want["forget"] else _plan_resets(have))
    return sorted(steps, key=lambda step: PHASES.index(step["phase"]))


def needed(want: Want, have: Have) -> list[str]:
    """Return the deployments whose servers have to be asked before the steps are taken."""
    names = _list_unaffected(want)
    steps = plan(want, have)
    if any(step["do"] in ("restart", "write") for step in steps):
        return sorted(names)
    return sorted({step["name"] for step in steps if "name" in step and step["name"] in names})


def _step(do, phase="change", **more) -> Step:
    return typing.cast("Step", {"do": do, "phase": phase, **more})


# -- files


def _files(want: Want, have: Have) -> list[Step]:
    changed = [file for file in want["files"] if files.differs(file, have["files"].get(file["path"]))]
    steps = [_step("write", path=file["path"], **_unmodified(file, have)) for file in changed if not file.get("absent")]
    if have["unit"]["reload"] or any(file.get("unit") or file.get("manager") for file in changed):
        steps.append(_step("reload units"))
    return steps


def _unmodified(file: WantedFile, have: Have):
    """Return the time a file of the unit keeps where only its comments change: nobody restarts for a comment."""
    found = have["files"].get(file["path"])
    if not found or not file.get("unit"):
        return {}
    same = files.meaning(file["content"]) == files.meaning(found["text"])
    return {"modified": found["mtime"]} if same else {}


def _removed(want: Want, have: Have) -> list[Step]:
    """Return the steps that remove files; last, since a Sentinel whose hook is missing does not start."""
    return [
        _step("remove", phase="finish", path=file["path"])
        for file in want["files"]
        if file.get("absent") and have["files"].get(file["path"])
    ]


def strangers(each: Watched, have: Have) -> dict[str, list[str]]:
    """Return what a Sentinel knows of a deployment and the inventory lacks, as {kind: endpoints}."""
    knows, expected = have["knows"].get(each["name"], {}), have["expected"][each["name"]]
    return {kind: [endpoint for endpoint in knows.get(kind, []) if endpoint not in expected[kind]] for kind in expected}


def _forgotten(want: Want, have: Have) -> list[Step]:
    """Return the steps that make the Sentinel forget what left; it counts them otherwise for ever."""
    found = {each["name"]: strangers(each, have) for each in want["deployments"] if each["name"] not in have["blocked"]}
    return [
        _step("forget", phase="forget", name=name, endpoints=sorted(left["replica"] + left["sentinel"]))
        for name, left in found.items()
        if any(left.values())
    ]


def _plan_resets(have: Have) -> list[Step]:
    """Remove the previous endpoints of replicas. Promoting a replica that is listed twice breaks the failover."""
    return [
        _step("forget", "reset", name=name, endpoints=endpoints)
        for name, endpoints in have["stale"].items()
        if endpoints and name not in have["blocked"]
    ]


def list_unmanaged(want: Want, have: Have) -> list[str]:
    """Return the monitors that belong to no deployment of the inventory. They are never changed or removed."""
    wanted = [each["name"] for each in want["deployments"]]
    return [
        name
        for name, monitor in have["monitors"].items()
        if name not in wanted and {"name": name, "endpoint": conf.get_primary(monitor)} not in want["retired"]
    ]


def _attributes(want: Want, have: Have) -> list[Step]:
    found = have["files"].get(want["conf"]["path"])
    differs = found and files.differs({**want["conf"], "content": None}, found)
    return [_step("attributes", path=want["conf"]["path"])] if differs else []


# -- what only a start can change


def _only_at_start(want: Want, have: Have, wanted) -> list[Reason]:
    """Return what differs and needs a start, as {name, have, want}."""
    if have["first"] and have["running_version"] is None:
        return []
    stands = have["running_version"] is not None and conf.live(have["running_version"])
    why: list[Reason] = [] if have["ours"] else [{"name": f"{want['conf']['path']} was not written by Cistern"}]
    why += [
        _reason(name, have["settings"].get(name), args)
        for name, args in wanted["settings"].items()
        if name != PASSWORD and not conf.same(name, args, have["settings"].get(name), have["version"])
    ]
    surplus = [name for name in conf.TLS if name in have["settings"] and name not in wanted["settings"]]
    why += [_reason(name, have["settings"][name], []) for name in surplus]
    moved = any(reason["name"] in ("port", "tls-port", "bind") for reason in why)
    why += [
        {"name": option, "have": have["own"].get(option), "want": value}
        for option, value in wanted["own"].items()
        if have["own"].get(option) != value
        and (not stands or (moved and option.startswith("announce-") and option != "announce-hostnames"))
    ]
    if not stands and have["passwords"] != [conf.digest(want["password"])]:
        why.append({"name": PASSWORD, "have": "", "want": ""})
    for each in want["deployments"]:
        there = have["monitors"].get(each["name"], {})
        why += [
            {"name": f"{each['name']} {option}", "have": there.get(option, ""), "want": path}
            for option, path in want["hooks"].items()
            if there.get(option, "") != path
        ]
    return why + _of_the_unit(want, have)


def _reason(name, before, after) -> Reason:
    return {"name": name, "have": None if before is None else " ".join(before), "want": " ".join(after)}


def _of_the_unit(want: Want, have: Have) -> list[Reason]:
    if have["running_version"] is None:
        return []
    why: list[Reason] = []
    if have["version"] != have["running_version"]:
        why.append({"name": "version", "have": have["running_version"], "want": have["version"]})
    elif have["unit"]["replaced"]:
        why.append({"name": f"{have['unit']['replaced']} was replaced by an upgrade"})
    if "tls-port" in have["settings"] and (have["certificate"] or have["unread"]):
        why.append({"name": "it reads its certificate at a start alone"})
    for file in want["files"]:
        found = have["files"].get(file["path"])
        changed = files.differs(file, found) and not _unmodified(file, have)
        if file.get("unit") and (changed or (found and found["mtime"] > have["unit"]["started"])):
            why.append({"name": file["path"]})
    return why


# -- what changes while it runs


def _may_add(name, have: Have) -> bool:
    return name not in have["blocked"] and name not in have["unknown"]


def _monitor(each: Watched, have: Have) -> Monitor:
    address, port = have["primaries"][each["name"]].rsplit(" ", 1)
    return {"name": each["name"], "address": address, "port": port, "quorum": each["quorum"], "set": _settings(each)}


def _settings(each: Watched) -> dict[str, str]:
    return {"auth-pass": each["auth_pass"], **{name: str(value) for name, value in each["settings"].items()}}


def _changes(want: Want, have: Have, wanted, at_start) -> list[Step]:
    """Return what is set by SENTINEL REMOVE, CONFIG SET, MONITOR and SET, names before the monitors that need them."""
    stay = {*have["blocked"], *list_unmanaged(want, have), *[each["name"] for each in want["deployments"]]}
    steps = [_step("unmonitor", name=name) for name in have["monitors"] if name not in stay]
    own = {
        option: value
        for option, value in wanted["own"].items()
        if have["own"].get(option) != value and option != "sentinel-pass" and option not in at_start
    }
    if own:
        steps.append(_step("set own", have={option: have["own"].get(option) for option in own}, want=own))
    for each in want["deployments"]:
        there = have["monitors"].get(each["name"])
        moved = "tls-replication" not in at_start and conf.get_primary(there or {}) in redis_tls.doors_of(each["nodes"])
        if moved and _may_add(each["name"], have):
            steps.append(_step("unmonitor", name=each["name"]))
            there = None
        if there is None:
            steps += [_step("monitor", **_monitor(each, have))] if _may_add(each["name"], have) else []
        elif each["name"] not in have["blocked"]:
            steps += _set(each, there, redis_tls.PATIENT[:1] if "tls-replication" in at_start else ())
    return steps


def _set(each: Watched, there, later) -> list[Step]:
    # taken out of the inventory: back to Sentinel's own default
    usual = {option: conf.DEFAULTS[option] for option in ("auth-user", "master-reboot-down-after-period")}
    wanted = {**usual, "quorum": str(each["quorum"]), **_settings(each)}
    found = {**usual, **there, **{option: wanted.get(option) for option in later}}
    drift = {option: value for option, value in wanted.items() if found.get(option, "") != value}
    if not drift:
        return []
    return [_step("set", name=each["name"], have={option: there.get(option, "") for option in drift}, want=drift)]


def _users(want: Want, have: Have) -> list[Step]:
    """Return the steps about local users; Sentinel writes its file after each."""
    steps = [_step(**step) for step in redis_users.differ(have["users"], have["users_running"])]
    return steps if steps or have["users_on_disk"] else [_step("flush", path=want["conf"]["path"])]


def _passwords(want: Want, have: Have, wanted) -> list[Step]:
    """Return how the password of the Sentinel itself changes, where that can be done while it runs."""
    if not conf.live(have["running_version"]):
        return []
    new, steps = conf.digest(want["password"]), []
    if new not in have["passwords"]:
        steps.append(_step("accept"))
    elif sorted(have["passwords"]) != sorted(have["passwords_on_disk"]):
        steps.append(_step("flush", path=want["conf"]["path"]))
    if have["own"].get("sentinel-pass") != wanted["own"]["sentinel-pass"]:
        pair = {"sentinel-pass": have["own"].get("sentinel-pass")}
        steps.append(_step("set own", phase="rotate", have=pair, want={"sentinel-pass": want["password"]}))
    if [each for each in have["passwords"] if each != new]:
        steps.append(_step("accept only", phase="finish"))
    return steps
