"""Check the groups of a Citus cluster with high availability: primaries, standbys, Patroni and etcd. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from ....module_utils.citus.patroni import disconnect
from ....module_utils.citus.patroni.health import Group, evaluate_group_health
from ....module_utils.doctor.citus import CitusState, GroupMember
from ....module_utils.etcd.spec import UNIT
from ....module_utils.host import logs
from ...citus.spec import Member
from ..diagnosis import Cause, Diagnosis, DoctorFinding, Explanations, Problem, join_names, quote_shell_argument

ETCD_LOG = f"journalctl --unit {UNIT} --lines 30"


def collect_findings(case: Diagnosis) -> Iterator[DoctorFinding]:
    for host, _node, state in case.iter_citus_nodes():
        if state.member:
            yield from _check_patroni(case, host, state, state.member)
    for number, hosts in _list_groups(case).items():
        if host := _select_reporting_host(case, hosts):
            yield from _check_primary(case, number, hosts, host)


def list_problems(case: Diagnosis) -> Iterator[Problem]:
    """Apply the run's rules for standbys and failover to each group that has one primary."""
    for number, hosts in _list_groups(case).items():
        view, primaries = _get_patroni_view(case, hosts), _find_primaries(case, hosts)
        if view and (len(primaries) == 1 or view.is_paused):
            standbys = [host for host in hosts if host not in primaries] if len(primaries) == 1 else []
            reporter = _select_reporting_host(case, hosts)
            for each in evaluate_group_health(view, number, standbys):
                host = case.select_affected_host(each, reporter)
                yield Problem(each, host if _get_member(case, host) else reporter)


def find_standby_hosts(case: Diagnosis) -> set[str]:
    """Return the Citus hosts that run as standbys, or that should do so because another host is their primary."""
    found = set()
    for hosts in _list_groups(case).values():
        primaries = _find_primaries(case, hosts)
        found |= {host for host in hosts if (primaries and host not in primaries) or _get_role(case, host) == "standby"}
    return found


def find_hosts_without_single_primary(case: Diagnosis) -> set[str]:
    """Return the hosts of each Citus group (a primary and its standbys) that has no known primary or has several."""
    return {host for hosts in _list_groups(case).values() if len(_find_primaries(case, hosts)) != 1 for host in hosts}


def find_coordinator_host(case: Diagnosis) -> str:
    """Return the coordinator's inventory name, or "". With high availability, it is the primary of group 0."""
    if case.cluster and not case.cluster.ha:
        return case.cluster.coordinator.host
    return next(iter(_find_primaries(case, _list_groups(case).get(0, []))), "")


def format_log_command(case: Diagnosis, host: str) -> str:
    """Return a command that prints the end of a Citus node's log."""
    node = case.hosts[host].citus
    if node and node.log_file:
        return f"tail --lines 30 {quote_shell_argument(node.log_file)}"
    unit = f" --unit {quote_shell_argument(node.unit)}" if node else ""
    return f"journalctl{unit} --lines {logs.JOURNAL_LINES} | grep -Ev '{logs.IDLE_LINE}' | tail --lines 30"


def _list_groups(case: Diagnosis) -> dict[int, list[str]]:
    """Return {Citus group number: the hosts of its primary and standbys}, or {} without high availability."""
    groups: dict[int, list[str]] = {}
    for node in case.cluster.nodes if case.cluster else []:
        if node.is_present and node.group is not None:
            groups.setdefault(node.group, []).append(node.host)
    return groups


def _get_member(case: Diagnosis, host: str) -> GroupMember | None:
    state = case.get_evidence(host).citus
    return state.member if state else None


def _get_role(case: Diagnosis, host: str) -> str | None:
    return (_get_member(case, host) or GroupMember()).role


def _get_patroni_view(case: Diagnosis, hosts: Iterable[str]) -> Group | None:
    """Return Patroni's state of a Citus group, from the first of `hosts` that could read it from etcd."""
    return next((member.group for host in hosts if (member := _get_member(case, host)) and member.group), None)


def _find_primaries(case: Diagnosis, hosts: Sequence[str]) -> list[str]:
    """Return the `hosts` that run as PostgreSQL primaries.

    If there are none, return the leader that Patroni reports, provided that the doctor has no evidence against it.
    """
    running, view = [host for host in hosts if _get_role(case, host) == "primary"], _get_patroni_view(case, hosts)
    return running or [host for host in hosts if view and host == view.leader and _may_be_primary(case, host)]


def _may_be_primary(case: Diagnosis, host: str) -> bool:
    """Whether the host was not inspected, or its busy server answered all queries except the one for its role."""
    state = case.get_evidence(host).citus
    return not (state and state.member) or (state.member.role is None and bool(state.metadata and state.metadata.nodes))


def _select_reporting_host(case: Diagnosis, hosts: Sequence[str]) -> str:
    """Return the inspected host to which the findings about a group belong, preferably its primary, or ""."""
    return next((host for host in [*_find_primaries(case, hosts), *hosts] if _get_member(case, host)), "")


def format_patronictl(case: Diagnosis, host: str, words: str) -> str:
    node = case.hosts[host].citus
    config = quote_shell_argument(node.patroni_config_file if node else "")
    return f"runuser --pty -u postgres -- patronictl -c {config} {words}"


def _check_patroni(case: Diagnosis, host: str, state: CitusState, member: GroupMember) -> Iterator[DoctorFinding]:
    log = format_log_command(case, host)
    # A stopped unit has a finding of its own.
    if member.api_error and state.unit.is_active:
        text = f"Patroni on {host} does not respond."
        yield case.make_finding("CITUS_PATRONI_UNAVAILABLE", host, text, {"error": member.api_error}, log)
    if member.etcd_error:
        text = f"Patroni on {host} cannot read from etcd, so it cannot take part in a failover."
        yield case.make_finding("CITUS_ETCD_UNAVAILABLE", host, text, {"error": member.etcd_error}, log)
    if not member.can_close_connections:
        warning = disconnect.describe_unavailable(host)
        yield case.make_finding(
            "CITUS_DISCONNECT_UNAVAILABLE", host, f"{warning.problem}.", {"recovery": warning.remedy}, ""
        )


def _check_primary(case: Diagnosis, number: int, hosts: Sequence[str], host: str) -> Iterator[DoctorFinding]:
    primaries, show = _find_primaries(case, hosts), format_patronictl(case, host, "list")
    if len(primaries) > 1:
        text = f"Group {number} has several primaries: {join_names(primaries)}."
        yield case.make_finding("CITUS_MULTIPLE_PRIMARIES", host, text, {}, show)
    # With --limit and without Patroni's view, an excluded member may be the primary.
    elif not primaries and (_get_patroni_view(case, hosts) or all(each in case.evidence for each in hosts)):
        text = f"Group {number} has no primary, so queries that need it fail."
        view = _get_patroni_view(case, hosts)
        values = {"members": join_names(hosts), **({"patroni": view.quote_unclear()} if view and view.unclear else {})}
        finding = case.make_finding("CITUS_NO_PRIMARY", host, text, values, show)
        yield case.name_suspects(finding, hosts)


def _explain_standby(case: Diagnosis, problem: Problem) -> Cause:
    view = _get_patroni_view(case, [problem.host])
    if problem.finding.values.get("host") == problem.host and not (view and problem.host in view.unclear):
        rebuild = case.format_playbook_command(
            "citus_rebuild", f"-e cistern_target={quote_shell_argument(problem.host)}"
        )
        return Cause({"if it cannot catch up": rebuild}, format_log_command(case, problem.host))
    return Cause({}, format_patronictl(case, problem.host, "list"))


def _explain_no_failover(case: Diagnosis, problem: Problem) -> Cause:
    values = problem.finding.values
    words = f"resume --group {quote_shell_argument(values.get('group'))}" if values.get("cause") == "paused" else "list"
    return Cause({}, format_patronictl(case, problem.host, words))


def list_former_primaries(case: Diagnosis, host: str) -> list[Member]:
    """Return the nodes that a standby has replaced, but that are still in the pg_dist_node of `host`."""
    state = case.get_evidence(host).citus
    registered = {each.endpoint for each in state.metadata.nodes} if state and state.metadata else set()
    replaced = {
        member
        for hosts in _list_groups(case).values()
        if (primaries := _find_primaries(case, hosts)) and host not in hosts
        for member in hosts
        if member not in primaries
    }
    nodes = case.cluster.nodes if case.cluster else []
    return [node for node in nodes if node.host in replaced and node.endpoint in registered]


def suggest_disconnection(case: Diagnosis, host: str, former: Sequence[Member]) -> Cause:
    """A session that waits for a hung node ignores pg_terminate_backend(), and blocks citus_update_node()."""
    names = join_names([node.host for node in former])
    recovery = (
        f"Patroni has replaced {names}, but has not updated pg_dist_node yet. If that lasts, sessions on {host} are "
        f"waiting for {names} and cannot be terminated."
    )
    if not (_get_member(case, host) or GroupMember()).can_close_connections:
        return Cause({"recovery": f"{recovery} Power {names} off, because {host} cannot close connections."}, "", host)
    kills = "; ".join(
        f"ss --tcp --kill dst {quote_shell_argument(f'[{node.address}]')} dport = :{node.port}" for node in former
    )
    evidence = {"recovery": f"{recovery} Close their connections, or power {names} off."}
    return Cause(evidence, f"for i in $(seq 20); do {kills}; sleep 0.2; done", host)


def _explain_stale_address(case: Diagnosis, problem: Problem) -> Cause | None:
    coordinator = find_coordinator_host(case)
    members = next((hosts for hosts in _list_groups(case).values() if problem.host in hosts), [])
    former = [node for node in list_former_primaries(case, coordinator) if node.host in members]
    return suggest_disconnection(case, coordinator, former) if former else None


def _explain_etcd_problem(case: Diagnosis, _problem: Problem) -> Cause:
    units = {host: each.etcd.unit for host, each in case.evidence.items() if each.etcd}
    return Cause({"members": [f"{host}: {unit.active} ({unit.sub})" for host, unit in units.items()]}, ETCD_LOG)


def _explain_etcd_member(case: Diagnosis, problem: Problem) -> Cause:
    state = case.get_evidence(problem.host).etcd
    if not state or problem.finding.values.get("host") != problem.host or state.health is None:
        return Cause({}, case.format_playbook_command("citus"))
    if state.unit.is_active:
        return Cause(case.blame_firewall(problem.host), ETCD_LOG)
    return Cause(
        {"state": f"{state.unit.active} ({state.unit.sub})", "log": state.unit.journal}, f"systemctl start {UNIT}"
    )


EXPLANATIONS: Explanations = {
    "CITUS_STANDBY_NOT_STREAMING": _explain_standby,
    "CITUS_FAILOVER_UNAVAILABLE": _explain_no_failover,
    "CITUS_NODE_ADDRESS_CHANGED": _explain_stale_address,
    "ETCD_MEMBER_DOWN": _explain_etcd_member,
    **dict.fromkeys(("ETCD_NO_QUORUM", "ETCD_NO_SPACE", "ETCD_ALARM"), _explain_etcd_problem),
}
