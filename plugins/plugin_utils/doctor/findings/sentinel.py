"""Check a deployment's Sentinels: quorum, agreement on the primary, and known members. Pure."""

from ....module_utils.host.formatting import format_count
from ....module_utils.redis import modes
from ....module_utils.redis.topology import get_monitor_name
from ..context import format_port_test_command, format_redis_cli, join_names, quote_shell_argument, split_endpoint
from .replication import collect_redis_info_by_host

MIN_SENTINELS = 3


def collect_findings(case):
    for deployment in case.want["deployments"].values():
        sentinels = {
            each["host"]: each for each in deployment["sentinels"] if case.is_server_inspected(each["host"], "sentinel")
        }
        if modes.get_deployment_mode(deployment).has_sentinels and sentinels:
            yield from _check_sentinels_of_deployment(case, get_monitor_name(deployment), deployment, sentinels)
    for host, want, state in case.iter_hosts_with_component("sentinel"):
        if state.get("tilt"):
            fix = format_redis_cli(want, "info sentinel")
            yield case.make_finding(
                "sentinel-tilt",
                host,
                "The Sentinel is in TILT mode after a clock jump or a stall, and takes no action.",
                {},
                fix,
            )


def _check_sentinels_of_deployment(case, name, deployment, sentinels):
    reported = {host: case.get_observed_state(host, "sentinel") or {} for host in sentinels}
    monitors = {host: state["monitors"][name] for host, state in reported.items() if name in state.get("monitors", {})}
    hosts = {node["endpoint"]: node["host"] for node in deployment["nodes"]}
    if len(deployment["sentinels"]) < MIN_SENTINELS:
        first, count = next(iter(sentinels)), len(deployment["sentinels"])
        text = (
            f"{name} has {format_count(count, 'Sentinel')}, too few to tolerate a failure. Add more to the inventory."
        )
        yield case.make_finding("sentinel-too-few", first, text, {}, case.format_playbook_command("redis"))
    for host, state in reported.items():
        if state.get("answers") and name not in state["monitors"]:
            fix = case.format_playbook_command("redis", "--tags redis_sentinel")
            yield case.make_finding("sentinel-not-monitoring", host, f"The Sentinel does not monitor {name}.", {}, fix)
    with_quorum = {host for host, state in monitors.items() if state["ckquorum"]}
    if monitors or len(sentinels) == len(deployment["sentinels"]):
        yield from _check_quorum(case, name, deployment, sentinels, monitors, with_quorum)
    # Prefer Sentinels with a quorum, because an isolated one reports all other servers as down.
    trusted = {host: state for host, state in monitors.items() if host in with_quorum or not with_quorum}
    yield from _check_primary_reported_by_sentinels(case, name, deployment, sentinels, trusted, hosts)
    for host, state in trusted.items():
        yield from _check_discovered_replicas_and_sentinels(case, host, state, deployment, hosts)
    yield from _check_quorum_setting(case, name, deployment, monitors)


def _check_quorum(case, name, deployment, sentinels, monitors, with_quorum):
    # CKQUORUM notices lost peers only after down-after-milliseconds.
    lost = [host for host in sentinels if host not in monitors and case.get_observed_state(host, "sentinel")]
    if not with_quorum or 2 * len(lost) >= len(deployment["sentinels"]):
        first = next(iter(monitors), next(iter(sentinels)))
        answers = [host for host in sentinels if host in monitors]
        evidence = {
            "responding": f"{len(answers)} of {len(sentinels)} Sentinels",
            "quorum": format_count(deployment["quorum"], "Sentinel"),
            "reply": monitors[first]["ckquorum_says"] if first in monitors else "",
        }
        message = f"The Sentinels of {name} have no quorum, so failover is impossible."
        causes, port_test = _explain_missing_peer_sentinels(case, deployment, first, monitors.get(first))
        fix = port_test or case.format_playbook_command("redis", "--tags redis_sentinel")
        yield case.make_finding("sentinel-no-quorum", first, message, evidence | causes, fix)
        return
    for host in [each for each in monitors if each not in with_quorum]:
        causes, port_test = _explain_missing_peer_sentinels(case, deployment, host, monitors[host])
        fix = port_test or format_redis_cli(
            _get_expected_sentinel(case, host), f"sentinel sentinels {quote_shell_argument(name)}"
        )
        message = f"This Sentinel of {name} cannot reach enough of its peers. They have a quorum without it."
        evidence = {"reply": monitors[host]["ckquorum_says"], **causes}
        yield case.make_finding("sentinel-cut-off", host, message, evidence, fix)


def _explain_missing_peer_sentinels(case, deployment, host, monitor):
    """Explain why the Sentinel on `host` cannot reach other Sentinels: they are stopped, or the network fails.

    Return (details, command that tests the port). The command is "" unless the network may be the cause.
    """
    flags = monitor["sentinels"] if monitor else {}
    running: list[str] = []
    unknown: list[str] = []
    stopped, tests = [], []
    for peer in deployment["sentinels"]:
        name, endpoint = peer["host"], peer["endpoint"]
        state = case.get_observed_state(name, "sentinel") if case.is_server_inspected(name, "sentinel") else None
        if state and not state.get("answers"):
            stopped.append(name)
        elif {"s_down", "disconnected"} & set(flags.get(endpoint, ())):
            address, port = split_endpoint(endpoint)
            (running if state else unknown).append(f"{name} at {address} port {port}")
            # The playbook fixes a wrong password or listening address.
            if not state or not _has_authentication_or_bind_problem(case, name, "sentinel"):
                tests.append(format_port_test_command(endpoint))
    evidence = {
        "stopped or unresponsive": stopped,
        "running but unreachable": running,
        "unreachable, not inspected": unknown,
    }
    if not tests:
        return evidence, ""
    advice = (
        f"Test each unreachable address and port from {host}, and check the firewalls and routes between the hosts."
    )
    if stopped:
        advice += f" Start the Sentinel on {join_names(stopped)} with playbooks/redis.yml."
    return {**evidence, "recovery": advice}, tests[0]


def _check_primary_reported_by_sentinels(case, name, deployment, sentinels, trusted, hosts):
    reported_primaries = {host: hosts.get(state["primary"], state["primary"]) for host, state in trusted.items()}
    running = [host for host, state in trusted.items() if "failover_in_progress" in state["flags"]]
    if running:
        fix = format_redis_cli(
            _get_expected_sentinel(case, running[0]), f"sentinel master {quote_shell_argument(name)}"
        )
        yield case.make_finding("sentinel-failover", running[0], f"A failover of {name} is in progress.", {}, fix)
        return
    if len(set(reported_primaries.values())) > 1:
        first = next(iter(reported_primaries))
        fix = format_redis_cli(
            _get_expected_sentinel(case, first), f"sentinel get-master-addr-by-name {quote_shell_argument(name)}"
        )
        message = f"The Sentinels of {name} report different primaries."
        yield case.make_finding(
            "sentinel-disagree",
            first,
            message,
            {f"primary according to {host}": primary for host, primary in reported_primaries.items()},
            fix,
        )
        return
    info = collect_redis_info_by_host(case, deployment)
    for host, primary in list(reported_primaries.items())[:1]:
        fix = format_redis_cli(_get_expected_sentinel(case, host), f"sentinel master {quote_shell_argument(name)}")
        flags = [flag for flag in ("o_down", "s_down") if any(flag in state["flags"] for state in trusted.values())]
        if primary not in hosts.values():
            message = f"The Sentinels of {name} report the primary {primary}, which is not in the inventory."
            yield case.make_finding("sentinel-unknown-primary", host, message, {"primary": primary}, fix)
        elif primary in info and info[primary]["role"] != "master":
            message = f"The Sentinels of {name} report {primary} as the primary, but it is a replica."
            yield case.make_finding("sentinel-wrong-primary", host, message, {"primary": primary}, fix)
        elif flags and case.is_server_responding(primary, "redis") is not False:
            message = f"The Sentinels of {name} cannot reach the primary {primary}."
            yield case.make_finding("sentinel-primary-down", host, message, {"flags": join_names(flags)}, fix)


def _get_expected_sentinel(case, host):
    return case.want["hosts"][host]["sentinel"]


def _check_discovered_replicas_and_sentinels(case, host, state, deployment, hosts):
    """Report the replicas and peer Sentinels that a Sentinel has not discovered, cannot reach, or should not list."""
    server = _get_expected_sentinel(case, host)
    sentinels = {each["endpoint"]: each["host"] for each in deployment["sentinels"]}
    stale = [f"replica {endpoint}" for endpoint in state["replicas"] if endpoint not in hosts]
    stale += [f"Sentinel {endpoint}" for endpoint in state["sentinels"] if endpoint not in sentinels]
    name = get_monitor_name(deployment)
    if stale:
        # The playbook resets one Sentinel at a time, and only while the primary is reachable.
        fix = case.format_reprovision_command(host, "--tags redis_sentinel")
        text = "The Sentinel still lists members that are not in the inventory."
        yield case.make_finding("sentinel-stale", host, text, {"members": stale}, fix)
    own = {endpoint for endpoint, owner in sentinels.items() if owner == host}
    missing = [
        owner for endpoint, owner in sentinels.items() if endpoint not in state["sentinels"] and endpoint not in own
    ]
    if missing:
        fix = format_redis_cli(server, f"sentinel sentinels {quote_shell_argument(name)}")
        text = f"The Sentinel has not discovered its peer on {join_names(missing)}."
        yield case.make_finding(
            "sentinel-unknown-peer", host, text, {"discovered": format_count(len(state["sentinels"]), "peer")}, fix
        )
    for kind, known, part in (("replica", state["replicas"], "redis"), ("sentinel", state["sentinels"], "sentinel")):
        names = hosts if part == "redis" else sentinels
        down = [
            names[server] for server, flags in known.items() if server in names and {"s_down", "o_down"} & set(flags)
        ]
        # Servers that are down or misconfigured have their own findings.
        down = [
            each
            for each in down
            if case.is_server_responding(each, part) is not False
            and not _has_authentication_or_bind_problem(case, each, part)
        ]
        if down:
            fix = format_redis_cli(server, f"sentinel {kind}s {quote_shell_argument(name)}")
            label = "replica" if part == "redis" else "Sentinel"
            text = f"The Sentinel cannot reach the running {label} on {join_names(down)}."
            yield case.make_finding(f"sentinel-{kind}-down", host, text, {"flags": "s_down"}, fix)


def _has_authentication_or_bind_problem(case, host, part):
    """Whether a Redis or Sentinel server refused a login, or refused a connection on one of its addresses."""
    state = case.get_observed_state(host, part) or {}
    connections = state.get("endpoints", {}).values()
    return state.get("login") not in ("accepted", "") or not all(each["connects"] for each in connections)


def _check_quorum_setting(case, name, deployment, monitors):
    quorums = {host: state["quorum"] for host, state in monitors.items()}
    wrong = [host for host, quorum in quorums.items() if quorum != deployment["quorum"]]
    if wrong:
        evidence = {host: format_count(quorum, "Sentinel") for host, quorum in quorums.items()}
        evidence["inventory"] = format_count(deployment["quorum"], "Sentinel")
        fix = case.format_playbook_command("redis", "--tags redis_sentinel")
        message = f"The quorum of {name} differs from the inventory on {join_names(wrong)}."
        yield case.make_finding("sentinel-quorum-differs", wrong[0], message, evidence, fix)
