"""Find the conditions that stop writes on a Citus node or fill its disk, other than sessions. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ....module_utils.doctor.activity import Activity, Slot
from ....module_utils.host.findings import Severity
from ....module_utils.host.formatting import format_count, format_duration, format_size
from ....module_utils.host.quoting import escape_unprintable, quote_identifier, quote_literal
from ...citus.spec import Node
from ..diagnosis import Cause, Details, Diagnosis, DoctorFinding, Explanations, Problem, quote_shell_argument
from ..psql import format_psql, format_reset, format_termination
from . import citus_ha

READ_ONLY = "default_transaction_read_only"
# PostgreSQL stops assigning transaction IDs 3 million before 2**31, and warns from 40 million before.
XID_WARNING_AGE, XID_CRITICAL_AGE = 10**9, 2**31 - 40 * 10**6
SEQUENCE_WARNING_RATIO = 0.9
# A consumer that polls its slot is disconnected most of the time, but stays within two WAL segments.
UNUSED_SLOT_BYTES = 32 << 20


def collect_findings(case: Diagnosis) -> Iterator[DoctorFinding]:
    for node, activity in case.iter_citus_activity():
        yield from _check_slots(case, node, activity)
        yield from _check_pages(case, node, activity)
        if not activity.is_standby:
            yield from _check_archive(case, node, activity)
            yield from _check_commits(case, node, activity)
            yield from _check_wraparound(case, node, activity)
            if cause := _find_read_only_scopes(node, activity):
                text = f"{node.host} rejects the application's writes, because of {READ_ONLY}."
                yield case.make_finding("CITUS_NODE_READ_ONLY", node.host, text, cause.evidence, cause.fix)
    for host, _node, state in case.iter_citus_nodes():
        for each in state.sequences:
            if each.value >= SEQUENCE_WARNING_RATIO * each.limit:
                text = f"The sequence {escape_unprintable(each.name)} has reached {each.value} of {each.limit}."
                advice = "Inserts fail at the limit. Change it and its column to bigint, which rewrites the table."
                severity = Severity.CRITICAL if each.value >= each.limit else None
                yield case.make_finding("CITUS_SEQUENCE_LIMIT", host, text, {"recovery": advice}, "", severity)


def _find_read_only_scopes(node: Node, activity: Activity) -> Cause | None:
    """A session keeps the settings of its role and database, so the fix also ends the existing ones."""
    statements, places = [], []
    for each in activity.read_only:
        if each.user in ("", *node.application_roles):
            role = f"ROLE {quote_identifier(each.user)}" if each.user else ""
            database = f"DATABASE {quote_identifier(each.database)}" if each.database else ""
            places.append(" IN ".join(filter(None, (role, database))) or "ROLE ALL")
            statements.append(f"ALTER {places[-1]} RESET {READ_ONLY}")
    if not statements:
        return None
    sessions = format_termination(f"usename IN ({', '.join(map(quote_literal, node.application_roles))})")
    evidence = {"set for": ", ".join(places), "recovery": "The fix also ends the application's read-only sessions."}
    return Cause(
        evidence, _add_pooler_restart(node, format_psql(node, f"SET {READ_ONLY} = off", *statements, sessions))
    )


def _add_pooler_restart(node: Node, command: str) -> str:
    """In transaction mode, PgBouncer 1.26 keeps a connected client read-only, whichever server session it gets."""
    if not node.pgbouncer or node.pgbouncer.pool_mode != "transaction":
        return command
    return f"{command} && systemctl restart {quote_shell_argument(node.pgbouncer_unit)}"


def _explain_read_only_node(case: Diagnosis, problem: Problem) -> Cause:
    node, state = case.hosts[problem.host].citus, case.get_evidence(problem.host).citus
    if not node or problem.finding.values.get("host") != problem.host:
        return Cause({}, case.format_playbook_command("doctor"))
    if state and state.activity and not state.activity.is_standby:
        if READ_ONLY in state.activity.overrides:
            return Cause({"set by": "ALTER SYSTEM"}, _add_pooler_restart(node, format_reset(node, READ_ONLY)))
        if cause := _find_read_only_scopes(node, state.activity):
            return cause
    query = f"SELECT pg_is_in_recovery(), setting, source, sourcefile FROM pg_settings WHERE name = '{READ_ONLY}'"
    return Cause({}, format_psql(node, query, database=node.database))


EXPLANATIONS: Explanations = {"CITUS_NODE_READ_ONLY": _explain_read_only_node}


def _check_commits(case: Diagnosis, node: Node, activity: Activity) -> Iterator[DoctorFinding]:
    waits = [each.state_seconds for each in activity.transactions if each.event == "SyncRep"]
    if not activity.lacks_standby and all(each < case.limits.blocked_seconds for each in waits):
        return
    setting = "synchronous_standby_names"
    evidence = {"waiting": f"{len(waits)}, for up to {format_duration(max(waits))}" if waits else ""}
    evidence["standby"] = escape_unprintable(", ".join(activity.synchronous))
    if node.has_ha and activity.synchronous:
        evidence["recovery"] = (
            "The fix disconnects the standby. Patroni then selects another one or, unless synchronous_mode_strict is "
            "set, lets commits continue without a copy."
        )
        senders = "SELECT pid FROM pg_stat_replication WHERE sync_state IN ('sync', 'quorum')"
        fix = format_psql(node, format_termination(f"pid IN ({senders})"))
    elif node.has_ha:
        evidence["recovery"] = "Start or rebuild a standby of this group."
        fix = citus_ha.format_patronictl(case, node.host, "list")
    else:
        evidence["recovery"] = f"Start the standby in {setting}. After the fix, commits no longer wait for a copy."
        fix = format_psql(node, f"ALTER SYSTEM SET {setting} = ''", "SELECT pg_reload_conf()")
        fix = format_reset(node, setting) if setting in activity.overrides else fix
    text = "Commits wait for a synchronous standby that is missing or does not respond."
    finding = case.make_finding("CITUS_COMMITS_BLOCKED", node.host, text, evidence, fix)
    members = case.cluster.nodes if case.cluster and node.has_ha else []
    yield case.name_suspects(finding, (each.host for each in members if each.group == node.group))


def _check_pages(case: Diagnosis, node: Node, activity: Activity) -> Iterator[DoctorFinding]:
    if not activity.checksum_failures:
        return
    target = f"-e cistern_target={quote_shell_argument(node.host)}"
    rebuild = case.format_playbook_command("citus_rebuild", target)
    if node.has_ha and activity.is_standby:
        advice, fix = "The fix copies the primary's data.", rebuild
    elif node.has_ha:
        advice = f"The fix promotes a standby, which has its own copy of each page. Then run `{rebuild}`."
        fix = case.format_playbook_command("citus_switchover", target)
    elif node.backup:
        advice = "Rebuild a damaged index, or restore the cluster. The command lists the restore points."
        fix = case.format_playbook_command("citus_restore", f"-e cistern_target={quote_shell_argument(node.database)}")
    else:
        advice, fix = "Rebuild a damaged index. Without a backup, the rows of a table's damaged page are lost.", ""
    text = f"PostgreSQL has read damaged pages: {format_count(activity.checksum_failures, 'checksum failure')}."
    evidence = {"recovery": f"Check the disk. {advice} See docs/recovery/citus-recovery.md."}
    yield case.make_finding("CITUS_PAGES_DAMAGED", node.host, text, evidence, fix)


def _check_wraparound(case: Diagnosis, node: Node, activity: Activity) -> Iterator[DoctorFinding]:
    if activity.xid_age >= XID_WARNING_AGE:
        text = f"Writes stop after about {max(0, 2**31 - activity.xid_age) // 10**6} million more transactions."
        evidence = {"recovery": "First end old transactions, prepared transactions and unused replication slots."}
        options = "PGOPTIONS='--search_path=pg_catalog --citus.enable_ddl_propagation=off'"
        fix = f"runuser --pty -u postgres -- env {options} vacuumdb -p {node.port} --all"
        severity = Severity.CRITICAL if activity.xid_age >= XID_CRITICAL_AGE else None
        yield case.make_finding("CITUS_XID_WRAPAROUND", node.host, text, evidence, fix, severity)


def _fills_disk(case: Diagnosis, node: Node, size: int) -> bool:
    """Whether the data disk is low on space, and would not be without this many bytes."""
    machine = case.evidence[node.host].machine
    disk = machine.disks.get(node.data_dir) if machine else None
    return bool(disk and disk.free < case.limits.disk_low_ratio * disk.total <= size)


def _check_slots(case: Diagnosis, node: Node, activity: Activity) -> Iterator[DoctorFinding]:
    # Patroni derives a slot's name from that of the member.
    nodes = case.cluster.nodes if case.cluster and node.has_ha else []
    members = {re.sub("[-.]", "_", each.host.lower())[:63]: each.host for each in nodes}
    for slot in activity.slots:
        is_unused = not slot.pid and slot.name not in members and not slot.name.startswith("citus_shard_")
        threshold = min(case.limits.slot_mb * 2**20, UNUSED_SLOT_BYTES if is_unused else float("inf"))
        fills_disk = _fills_disk(case, node, slot.retained_bytes)
        if fills_disk or slot.retained_bytes >= threshold:
            text = f"The replication slot {escape_unprintable(slot.name)} retains {format_size(slot.retained_bytes)}."
            cause = _suggest_release(case, node, slot, members.get(slot.name, ""))
            evidence: Details = {"consumer": f"process {slot.pid}" if slot.pid else "not connected", **cause.evidence}
            kind = "CITUS_WAL_FILLS_DISK" if fills_disk else "CITUS_SLOT_RETAINS_WAL"
            yield case.make_finding(kind, node.host, text, evidence, cause.fix)


def _suggest_release(case: Diagnosis, node: Node, slot: Slot, member: str) -> Cause:
    if member:
        advice = (
            f"Patroni keeps the slot for {member}. Start that standby, or rebuild it with cistern.core.citus_rebuild."
        )
        return Cause({"recovery": advice}, citus_ha.format_patronictl(case, node.host, "list"))
    if slot.name.startswith("citus_shard_"):
        advice = "If no shard move is running, CALL citus_cleanup_orphaned_resources() on the coordinator."
        return Cause({"recovery": advice}, "")
    name = quote_literal(slot.name)
    stop = f"SELECT pg_terminate_backend(active_pid, 5000) FROM pg_replication_slots WHERE slot_name = {name}"
    statements = [*([stop] if slot.pid else []), f"SELECT pg_drop_replication_slot({name})", "CHECKPOINT"]
    advice = "Start or repair the consumer if you still need it. After the fix, it needs a new copy of the data."
    # A slot can be dropped from any database, and psql would read a name with "=" as connection options.
    return Cause({"recovery": advice}, format_psql(node, *statements))


def _check_archive(case: Diagnosis, node: Node, activity: Activity) -> Iterator[DoctorFinding]:
    archive, limits = activity.archive, case.limits
    if archive.files and archive.seconds >= (limits.blocked_seconds if archive.is_failing else limits.stalled_seconds):
        text = f"WAL archiving {'fails' if archive.is_failing else 'is stalled'}, so WAL accumulates on the disk."
        evidence = {
            "waiting": f"{format_count(archive.files, 'file')} ({format_size(archive.bytes)})",
            "oldest": format_duration(archive.seconds),
            "recovery": "Never delete files from pg_wal. See docs/alerts/CitusArchiveFailing.md.",
        }
        is_overridden = "archive_command" in activity.overrides
        fix = format_reset(node, "archive_command") if is_overridden else citus_ha.format_log_command(case, node.host)
        kind = "CITUS_WAL_FILLS_DISK" if _fills_disk(case, node, archive.bytes) else "CITUS_ARCHIVE_FAILING"
        yield case.make_finding(kind, node.host, text, evidence, fix)
