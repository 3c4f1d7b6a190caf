"""Check the groups of a Citus cluster with high availability: primaries, standbys, Patroni and etcd. Pure."""

from ...citus.groups import split_into_groups
from ..context import join_names, quote_shell_argument


def collect_findings(case):
    for number, hosts in _list_groups(case).items():
        inspected = [host for host in hosts if _get_patroni_member_state(case, host)]
        for host in inspected:
            yield from _check_patroni(case, host)
        if inspected:
            yield from _check_primary_and_standbys_of_group(case, number, hosts, inspected)


def find_standby_hosts(case):
    """Return the Citus hosts that run as standbys, or that should do so because another host is their primary."""
    found = set()
    for hosts in _list_groups(case).values():
        primaries = _find_primaries(case, hosts)
        found |= {host for host in hosts if primaries and host not in primaries}
        found |= {host for host in hosts if _get_patroni_member_state(case, host).get("role") == "standby"}
    return found


def find_hosts_without_single_primary(case):
    """Return the hosts of each Citus group (a primary and its standbys) that has no known primary or has several."""
    return {host for hosts in _list_groups(case).values() if len(_find_primaries(case, hosts)) != 1 for host in hosts}


def find_coordinator_host(case):
    """Return the coordinator's inventory name.

    With high availability, return the current primary of the coordinator group, or None if that group has none.
    """
    if not case.want["cluster"].get("ha"):
        return (case.want["cluster"].get("coordinator") or {}).get("host")
    return next(iter(_find_primaries(case, _list_groups(case).get(0, []))), None)


def format_log_command(want):
    """Return a command that prints the end of a Citus node's log."""
    if want.get("patroni"):
        return f"journalctl --unit {quote_shell_argument(want['unit'])} --lines 30"
    return f"tail --lines 30 {quote_shell_argument(want['log'])}"


def _list_groups(case):
    """Return {Citus group number: the hosts of its primary and standbys}, or {} without high availability."""
    cluster = case.want["cluster"]
    nodes = [node for node in cluster["nodes"] if node["state"] == "present"] if cluster.get("ha") else []
    return {members[0]["group"]: [node["host"] for node in members] for members in split_into_groups(nodes)}


def _get_patroni_member_state(case, host):
    return (case.get_observed_state(host, "citus") or {}).get("member", {})


def _get_patroni_view(case, hosts):
    """Return Patroni's state of a Citus group, from the first of `hosts` that could read it from etcd, or None."""
    return next(filter(None, (_get_patroni_member_state(case, host).get("group") for host in hosts)), None)


def _find_primaries(case, hosts):
    """Return the `hosts` that run as PostgreSQL primaries.

    If there are none, return the leader that Patroni reports, provided that the doctor has not inspected that host.
    """
    running = [host for host in hosts if _get_patroni_member_state(case, host).get("role") == "primary"]
    leader = (_get_patroni_view(case, hosts) or {}).get("leader")
    return running or [host for host in hosts if host == leader and not _get_patroni_member_state(case, host)]


def _format_patronictl(case, host, *words):
    config = quote_shell_argument(case.want["hosts"][host]["citus"]["patroni"]["config"])
    return " ".join(["runuser --pty -u postgres -- patronictl -c", config, *words])


def _check_patroni(case, host):
    member, log = _get_patroni_member_state(case, host), format_log_command(case.want["hosts"][host]["citus"])
    # A stopped unit has a finding of its own.
    if member["api_error"] and case.get_observed_state(host, "citus")["unit"]["active"] == "active":
        text = f"Patroni on {host} does not respond."
        yield case.make_finding("citus-patroni-unavailable", host, text, {"error": member["api_error"]}, log)
    if member["etcd_error"]:
        text = f"Patroni on {host} cannot read from etcd, so it cannot take part in a failover."
        yield case.make_finding("citus-etcd-unavailable", host, text, {"error": member["etcd_error"]}, log)


def _check_primary_and_standbys_of_group(case, number, hosts, inspected):
    primaries, view = _find_primaries(case, hosts), _get_patroni_view(case, hosts)
    # Findings must belong to a host of the play.
    host = next((each for each in primaries if each in inspected), inspected[0])
    show = _format_patronictl(case, host, "list")
    if len(primaries) > 1:
        text = f"Group {number} has several primaries: {join_names(primaries)}."
        yield case.make_finding("citus-multiple-primaries", host, text, {}, show)
    # With --limit and without Patroni's view, an excluded member may be the primary.
    elif not primaries and (view or all(each in case.evidence for each in hosts)):
        text = f"Group {number} has no primary, so queries that need it fail."
        yield case.make_finding("citus-no-primary", host, text, {"members": join_names(hosts)}, show)
    if view and view["is_paused"]:
        text = f"Group {number} cannot fail over, because Patroni is paused."
        resume = _format_patronictl(case, host, f"resume --group {number}")
        yield case.make_finding("citus-patroni-paused", host, text, {}, resume)
    if not view or len(primaries) != 1:
        return
    for name in hosts:
        if name not in (*primaries, *view["streaming"]):
            text = f"{name} does not replicate from the primary of group {number}."
            fix = format_log_command(case.want["hosts"][name]["citus"]) if name in inspected else show
            yield case.make_finding("citus-standby-not-streaming", name if name in inspected else host, text, {}, fix)
    if not view["candidates"]:
        is_synchronous = case.want["hosts"][host]["citus"]["patroni"]["is_synchronous"]
        kind = "synchronous" if is_synchronous else "streaming"
        text = f"Group {number} cannot fail over, because it has no {kind} standby."
        yield case.make_finding("citus-no-failover-candidate", host, text, {}, show)
