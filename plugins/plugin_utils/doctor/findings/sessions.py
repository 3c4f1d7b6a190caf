"""Find the sessions that block others on the Citus nodes: by locks, open transactions or connections. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from ....module_utils.doctor.activity import Activity, Clients, Prepared, Transaction
from ....module_utils.doctor.postgres import NO_REPLY
from ....module_utils.host.findings import Severity
from ....module_utils.host.formatting import format_count, format_duration
from ....module_utils.host.quoting import escape_unprintable, quote_identifier, quote_literal
from ...citus.spec import Node
from ..diagnosis import Details, Diagnosis, DoctorFinding
from ..psql import format_psql, format_termination
from . import citus_ha

# Citus's global process ID is the node ID times this number, plus the process ID (backend_data.c).
GPID_FACTOR = 10**10
# The application name of a session that Citus has opened for a client.
INTERNAL = r"citus_\w+ gpid=([0-9]+)"
# A shorter wait for a transaction that is still working is normal.
BRIEF_WAIT_SECONDS = 1
MAX_CULPRITS = 5

# (inventory host, process ID)
Process = tuple[str, int]


def collect_findings(case: Diagnosis) -> Iterator[DoctorFinding]:
    yield from _check_transactions(case)
    for node, activity in case.iter_citus_activity():
        yield from _check_prepared_transactions(case, node, activity)
        yield from _check_connections(case, node, activity)


def list_oldest(case: Diagnosis) -> list[str]:
    """Describe the clients' oldest transactions, as a lead for a failure that no check explains."""
    found = [
        (node.host, each)
        for node, activity in case.iter_citus_activity()
        for each in activity.transactions
        if each.user and each.seconds >= case.limits.blocked_seconds and not re.match(INTERNAL, each.application)
    ]
    return [
        escape_unprintable(
            f"{host}: process {each.pid} of {each.user} ({each.application}), {format_duration(each.seconds)} old, "
            f"{each.state}. SELECT pg_terminate_backend({each.pid}) ends it."
        )
        for host, each in sorted(found, key=lambda pair: -pair[1].seconds)[:MAX_CULPRITS]
    ]


def _list_primaries(case: Diagnosis) -> Iterator[tuple[Node, int, list[int]]]:
    """Yield (node, its group, its node IDs)."""
    for _host, node, state in case.iter_citus_nodes():
        if (own := state.metadata) and own.group is not None and state.activity and not state.activity.is_standby:
            yield node, own.group, [each.id for each in own.nodes if each.group == own.group]


def _map_to_origins(case: Diagnosis, sessions: Mapping[Process, Transaction]) -> dict[Process, Process]:
    """Return the client's session for each session that Citus has opened for one, and itself for any other."""
    hosts = {number: node.host for node, _group, numbers in _list_primaries(case) for number in numbers}
    origins = {}
    for process, session in sessions.items():
        found = re.fullmatch(INTERNAL, session.application)
        number, pid = divmod(int(found[1]), GPID_FACTOR) if found else (0, 0)
        origin = (hosts.get(number, ""), pid)
        # Any client can choose its application name, so it must not direct the blame at another user.
        is_genuine = origin in sessions and sessions[origin].user.startswith(session.user)
        origins[process] = origin if is_genuine else process
    return origins


def _find_queues(
    sessions: Mapping[Process, Transaction], origins: Mapping[Process, Process]
) -> dict[Process, dict[Process, float]]:
    """Return {a client that blocks others and waits for no lock itself: {a client behind it: seconds of waiting}}."""
    waiters: dict[Process, dict[Process, float]] = {}
    for (host, pid), session in sessions.items():
        for blocker in session.blockers:
            waiters.setdefault(origins.get((host, blocker), (host, blocker)), {})[origins[host, pid]] = (
                session.lock_seconds
            )
    queues = {}
    for head in sorted(waiters.keys() - {each for found in waiters.values() for each in found}):
        queue: dict[Process, float] = {}
        pending = [head]
        while pending:
            new = {each: seconds for each, seconds in waiters.get(pending.pop(), {}).items() if each not in queue}
            queue |= new
            pending += new
        queues[head] = queue
    return queues


def _check_transactions(case: Diagnosis) -> Iterator[DoctorFinding]:
    nodes = {node.host: node for node, _activity in case.iter_citus_activity()}
    sessions = {
        (node.host, each.pid): each for node, found in case.iter_citus_activity() for each in found.transactions
    }
    origins = _map_to_origins(case, sessions)
    queues = _find_queues(sessions, origins)
    blocked = {origins[process] for process, session in sessions.items() if session.blockers}
    findings = []
    for (host, pid), session in sessions.items():
        if origins[host, pid] != (host, pid) or (host, pid) in blocked or session.seconds < case.limits.blocked_seconds:
            continue
        queue = queues.get((host, pid), {})
        idle_seconds = session.state_seconds if session.state.startswith("idle") else 0
        is_abandoned = idle_seconds >= case.limits.blocked_seconds
        evidence = _describe_session(session)
        # The condition on the age spares a later transaction of a pooled connection.
        condition = f"pid = {pid} AND xact_start < now() - interval '{int(session.seconds)} s'"
        fix = format_psql(nodes[host], format_termination(condition))
        if former := citus_ha.list_former_primaries(case, host):
            cause = citus_ha.suggest_disconnection(case, host, former)
            evidence, fix = {**evidence, **cause.evidence}, cause.fix and f"{fix}; {cause.fix}"
        if queue and (is_abandoned or max(queue.values()) >= BRIEF_WAIT_SECONDS):
            text = f"Process {pid} holds locks that block {format_count(len(queue), 'session')}."
            evidence = {**evidence, "longest wait": format_duration(max(queue.values()))}
            findings.append(case.make_finding("CITUS_LOCK_QUEUE", host, text, evidence, fix))
        elif session.locked_table:
            text = f"Process {pid} holds a lock that blocks writes to a table."
            severity = None if is_abandoned else Severity.WARNING
            findings.append(case.make_finding("CITUS_LOCK_QUEUE", host, text, evidence, fix, severity))
        elif idle_seconds >= case.limits.stalled_seconds:
            text = f"Process {pid} is idle in a transaction, which keeps its locks and holds back vacuum."
            findings.append(case.make_finding("CITUS_TRANSACTION_IDLE", host, text, evidence, fix))
    yield from sorted(findings, key=lambda each: not each.is_critical)[:MAX_CULPRITS]


def _describe_session(session: Transaction) -> Details:
    return {
        **_describe_client(session),
        "state": f"{escape_unprintable(session.state)} for {format_duration(session.state_seconds)}",
        "transaction age": format_duration(session.seconds),
        "locked table": escape_unprintable(session.locked_table),
    }


def _describe_client(client: Transaction | Clients) -> Details:
    values = {
        "user": client.user,
        "application": client.application,
        "from": client.address or "the pooler or this host",
    }
    return {label: escape_unprintable(value) for label, value in values.items()}


def _check_prepared_transactions(case: Diagnosis, node: Node, activity: Activity) -> Iterator[DoctorFinding]:
    def is_reported(each: Prepared) -> bool:
        return each.seconds >= (case.limits.blocked_seconds if each.waiters else case.limits.stalled_seconds)

    # A standby has copies of its primary's prepared transactions.
    found = [] if activity.is_standby else sorted(filter(is_reported, activity.prepared), key=lambda p: not p.waiters)
    for each in found[:MAX_CULPRITS]:
        effect = f"blocks {format_count(len(each.waiters), 'session')}" if each.waiters else "holds back vacuum"
        text = f"The prepared transaction {escape_unprintable(each.name)} on {node.host} {effect}."
        evidence = {"user": escape_unprintable(each.user), "age": format_duration(each.seconds)}
        host, fix = node.host, ""
        # Only the node that began a distributed transaction has the record of its outcome.
        if begun := re.fullmatch(r"citus_([0-9]+)(_[0-9]+){3}", each.name):
            evidence["recovery"] = f"Do not end it by hand. The primary of group {begun[1]} must recover it."
            for primary in (found for found, group, _ids in _list_primaries(case) if group == int(begun[1])):
                host = primary.host
                fix = format_psql(primary, "SELECT recover_prepared_transactions()", database=primary.database)
        else:
            evidence["recovery"] = "Find out whether its transaction manager has committed it elsewhere."
            for label, end in (("to commit it", "COMMIT"), ("to discard it", "ROLLBACK")):
                evidence[label] = format_psql(
                    node, f"{end} PREPARED {quote_literal(each.name)}", database=each.database
                )
        kind = "CITUS_LOCK_QUEUE" if each.waiters else "CITUS_PREPARED_TRANSACTION_OLD"
        yield case.make_finding(kind, host, text, evidence, fix)


@dataclass(frozen=True)
class _Limit:
    name: str
    size: int
    clients: Sequence[Clients]
    # The statement that removes a limit that Cistern does not set.
    removal: str = ""
    affects_application: bool = True


def _count(clients: Sequence[Clients]) -> int:
    return sum(each.count for each in clients)


def _list_limits(node: Node, activity: Activity) -> Iterator[_Limit]:
    """Citus counts superusers and replication against its limit, although it does not refuse them."""
    backends = [each for each in activity.clients if not each.is_replication]
    external = [each for each in activity.clients if not each.is_internal]
    yield _Limit("citus.max_client_connections", activity.client_limit, external)
    yield _Limit("max_connections without the reserved connections", activity.server_limit, backends)
    for scope in activity.limits:
        kind, name = ("role", scope.user) if scope.user else ("database", scope.database)
        yield _Limit(
            name=f"the connection limit of the {kind} {escape_unprintable(name)}",
            size=scope.limit,
            clients=[each for each in backends if name == (each.user if scope.user else each.database)],
            removal=f"ALTER {kind.upper()} {quote_identifier(name)} CONNECTION LIMIT -1",
            affects_application=scope.user in ("", *node.application_roles),
        )


def _is_pooled(node: Node, clients: Clients) -> bool:
    users = (*node.application_roles, *(user.name for user in node.present_users))
    return bool(node.pgbouncer) and not clients.address and clients.user in users


def _list_exhausted_pools(case: Diagnosis, node: Node, activity: Activity) -> Iterator[_Limit]:
    """A full pool is normal under load. It is a fault if the probe got no turn, or if no connection is released.

    The doctor does not query PgBouncer's admin console, so it cannot count the waiting clients.
    """
    if not node.pgbouncer:
        return
    has_waited = any(app.database and app.database.error == NO_REPLY for _host, app in case.iter_applications())
    # PgBouncer closes a connection without a client after this time, unless it is 0.
    timeout = node.pgbouncer.settings.get("server_idle_timeout", "")
    spare_seconds = int(timeout) if timeout.isdecimal() and int(timeout) else float("inf")

    def is_held(each: Clients) -> bool:
        if each.state == "idle":
            return each.least_seconds > spare_seconds + case.limits.blocked_seconds
        return each.state.startswith("idle") and each.least_seconds >= case.limits.blocked_seconds

    pooled = [each for each in activity.clients if _is_pooled(node, each)]
    pools = [[each for each in pooled if each.user == role] for role in node.application_roles]
    limits = [_Limit("citus_pgbouncer_pool_size", node.pgbouncer.pool_size, pool) for pool in pools]
    for limit in (*limits, _Limit("the limit of all PgBouncer pools", node.pgbouncer.capacity, pooled)):
        if _count(limit.clients) >= max(limit.size, 1) and (has_waited or all(map(is_held, limit.clients))):
            yield limit


def _check_connections(case: Diagnosis, node: Node, activity: Activity) -> Iterator[DoctorFinding]:
    def is_nearly_reached(limit: _Limit) -> bool:
        # The pool has its own limit, and keeps spare connections open.
        pooled = _count([each for each in limit.clients if _is_pooled(node, each)])
        return _count(limit.clients) - pooled >= case.limits.clients_ratio * (limit.size - pooled)

    limits = [each for each in _list_limits(node, activity) if each.size >= 0]
    reached = [each for each in limits if _count(each.clients) >= each.size and each.affects_application]
    if reached := reached or list(_list_exhausted_pools(case, node, activity)):
        text = f"New clients wait or are refused, because {reached[0].name} is reached."
        yield case.make_finding("CITUS_CONNECTIONS_EXHAUSTED", node.host, text, *_blame_clients(case, node, reached[0]))
    elif high := [each for each in limits if each.size and is_nearly_reached(each)]:
        text = f"The connections are close to {high[0].name}."
        yield case.make_finding("CITUS_CONNECTIONS_HIGH", node.host, text, *_blame_clients(case, node, high[0]))


def _blame_clients(case: Diagnosis, node: Node, limit: _Limit) -> tuple[Details, str]:
    """Return (evidence, fix) for the largest group of sessions, preferably one that makes no progress."""
    evidence: Details = {"connections": f"{_count(limit.clients)} of {limit.size}"}
    seconds = case.limits.blocked_seconds
    candidates = [each for each in limit.clients if not each.is_replication]
    top = max(candidates, key=lambda each: (each.most_seconds >= seconds) * each.count + each.count / 2, default=None)
    if top:
        state = f"{top.count}, {escape_unprintable(top.state)} for up to {format_duration(top.most_seconds)}"
        evidence = {**evidence, "largest group": state, **_describe_client(top)}
    if not top or (limit.removal and (top.most_seconds < seconds or not limit.size)):
        return evidence, format_psql(node, limit.removal) if limit.removal else ""
    name = quote_literal(top.application)
    conditions = (
        f"usename = {quote_literal(top.user)}",
        f"starts_with(application_name, {name})" if top.is_internal else f"application_name = {name}",
        f"client_addr = {quote_literal(top.address)}" if top.address else "client_addr IS NULL",
        f"state = {quote_literal(top.state)}",
        f"state_change < now() - interval '{seconds:g} s'",
    )
    advice = "The fix ends these sessions. Restart or repair their application, or it will open them again."
    return {**evidence, "recovery": advice}, format_psql(node, format_termination(" AND ".join(conditions)))
