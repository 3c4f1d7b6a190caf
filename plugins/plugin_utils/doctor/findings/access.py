"""What is wrong with how a server lets clients in, and with its version: Redis and Sentinel alike. Pure."""

import calendar

from ansible_collections.cistern.core.plugins.module_utils.redis import modes
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.context import cli, hosts_text, word
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.findings.members import has_open_bus
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.findings.services import NAMES
from ansible_collections.cistern.core.plugins.plugin_utils.redis import advisories as redis_advisories

SERVERS = {"redis": "redis-server", "sentinel": "redis-sentinel"}
VARIABLES = {"redis": "redis_password", "sentinel": "redis_sentinel_password"}


def judge(case):
    """Yield findings."""
    for part in VARIABLES:
        for host, want, state in case.having(part):
            if state["unit"]["active"] == "active":
                yield from _lets_in(case, part, host, want, state)
                yield from _version(case, part, host, want, state)
    for host, want, state in case.having("redis"):
        if state.get("drift"):
            yield case.found(
                "redis-drift",
                host,
                "The running server differs from its redis.conf.",
                {"directives": hosts_text(state["drift"])},
                case.drift(host),
            )
        if state["answers"] and state.get("info", {}).get("loading"):
            fix = cli(want, "info persistence | grep ^loading")
            yield case.found("redis-loading", host, "The server rejects clients while it loads its data.", {}, fix)
    yield from _packages(case)
    yield from _versions(case)


def _lets_in(case, part, host, want, state):
    name, variable = NAMES[part], VARIABLES[part]
    login, connects = state["login"], any(each["connects"] for each in state["endpoints"].values())
    fix = case.converge(host)
    if login == "refused":
        by_file = state["file"].get("password")
        evidence = {
            "says": state.get("words"),
            want["conf"]: {True: "has the password of the inventory", False: "has another one too"}.get(by_file),
        }
        yield case.found(f"{part}-password-refused", host, f"{name} rejects the inventory's {variable}.", evidence, fix)
    elif login == "not needed":
        yield case.found(
            f"{part}-open", host, f"{name} does not require a password.", {"says": state.get("words")}, fix
        )
    elif login == "protected":
        yield case.found(
            f"{part}-protected",
            host,
            f"{name} is in protected mode, and accepts only local clients.",
            {"says": state.get("words")},
            fix,
        )
    elif login == "busy":
        fix = cli(want, "function kill" if "FUNCTION KILL" in state.get("words", "") else "script kill")
        yield case.found("redis-busy", host, "A script is blocking the server.", {"says": state.get("words")}, fix)
    elif connects and not state["answers"]:
        yield case.found(
            f"{part}-hangs",
            host,
            f"{name} takes connections and does not answer.",
            {"why": state["why"]},
            f"journalctl --unit {word(want['unit'])} --lines 50",
        )
    elif not state["answers"] and state["unit"]["active"] == "active" and not state["endpoints"]:
        return
    if part == "redis" and state.get("config", {}).get("protected-mode") == "no":
        fix = cli(want, "config set protected-mode yes")
        yield case.found("redis-protected-off", host, "protected-mode is off.", {}, fix)


def _running(part, state):
    return str(state.get("info", {}).get("redis_version", "") if part == "redis" else state.get("version", ""))


def _version(case, part, host, want, state):
    running = _running(part, state)
    if state["unit"]["replaced"] or (running and state["installed"] and running != state["installed"]):
        # The playbooks save the data before they restart an instance.
        if part != "redis":
            fix = f"systemctl restart {word(want['unit'])}"
        elif modes.of(want.get("mode")).linked:
            fix = case.play("redis_restart", f"-e redis_restart={word(want['deployment'])}")
        else:
            fix = case.converge(host, "-e redis_restart_policy=rolling")
        yield case.found(
            f"{part}-restart-pending",
            host,
            f"{NAMES[part]} still runs {state['unit']['replaced'] or 'its program'} from before an upgrade.",
            {"runs": running, "installed": state["installed"]},
            fix,
        )


def _packages(case):
    """What is known of the package of each machine, also of one with a Sentinel alone, and whether there is a newer."""
    hosts, known = case.want["hosts"], redis_advisories.load()["date"]
    clusters = [each for each in case.want["deployments"].values() if modes.of_deployment(each).has_slots]
    buses = {node["machine"] for each in clusters for node in each["nodes"] if has_open_bus(case, node)}
    judged = list(case.machines("redis", "sentinel"))
    for host, _machine in judged:
        part = "redis" if case.reported(host, "redis") else "sentinel"
        package = (case.reported(host, part) or {}).get("package") or {"version": ""}
        holes = redis_advisories.open_in(package["version"], package.get("closed"), hosts[host]["machine"] in buses)
        fix = redis_advisories.UPGRADE.format(SERVERS[part])
        if holes:
            evidence = {"package": package["version"], **{each["id"]: each["what"] for each in holes}}
            evidence["known on"] = str(known)
            # a package that closes those of the bus alone there may not be; who reaches it can be seen to
            fix = fix if {each["needs"] for each in holes} != {redis_advisories.PEER} else "nft list ruleset"
            yield case.found("redis-holes", host, "The installed Redis has holes that are known.", evidence, fix)
        else:
            yield from newer(case, "redis", host, package, fix)
    for host, machine in judged[:1]:
        days = int(machine["clock"]["now"] - calendar.timegm(known.timetuple())) // 86400
        if days >= case.limits["advisories_days"]:
            message = "The list of Redis vulnerabilities is outdated. Update the collection on the controller."
            fix = "git pull"
            yield case.found("advisories-old", host, message, {"known on": str(known), "age": f"{days} days"}, fix)


def newer(case, part, host, package, fix):
    """Yield what apt has for a server or what it loads, {version, offered, security}: a finding, or nothing."""
    if package["version"] and package["offered"] not in ("", package["version"]):
        evidence = {"installed": package["version"], "offered": package["offered"]}
        if package.get("security"):
            message = f"There is a security update of {NAMES[part]}."
            yield case.found(f"{part}-security-offered", host, message, evidence, fix)
        else:
            yield case.found(
                f"{part}-upgrade-offered", host, f"There is a newer package of {NAMES[part]}.", evidence, fix
            )


def _versions(case):
    """Versions that run side by side in a deployment, or in its Sentinels."""
    for name, deployment in case.want["deployments"].items():
        for part, ends in (("redis", deployment["nodes"]), ("sentinel", deployment["sentinels"])):
            runs = {each["host"]: _running(part, case.reported(each["host"], part) or {}) for each in ends}
            runs = {host: version for host, version in runs.items() if version}
            if len(set(runs.values())) > 1:
                newest = max(runs.values(), key=_parts)
                old = [host for host, version in runs.items() if version != newest]
                yield case.found(
                    f"{part}-versions-differ",
                    old[0],
                    f"The {NAMES[part]} versions of {name} differ: {hosts_text(old)} behind the others.",
                    dict(runs),
                    case.play("redis"),
                )


def _parts(version):
    return [int(part) for part in version.split(".") if part.isdigit()]
