"""The `point` operation: create a restore point, to which all nodes can be restored consistently.

A point is valid once the repository has a backup of every node, and all WAL from there to the point. Points are
recorded as annotations of the coordinator's newest full backup, so the repository alone is enough to list them.
"""

from __future__ import annotations

import contextlib
import json
import math
import re
import time
from collections.abc import Mapping
from dataclasses import dataclass, replace

from ...citus.client import Session
from ...citus.coverage import describe_scope
from ...citus.restore.points import NodeSize, RestorePoint, WalPosition
from ...citus.spec import split_endpoint
from ...host import records, wait
from ...host.findings import Finding
from ..errors import BackupFailed, NotReachable
from . import archive, metrics, nodes, retention, wal_gap
from .base_backup import find_base_backup
from .job import Job, Outcome
from .listing import PREFIX, format_annotation, list_restore_points
from .nodes import NodeValue
from .spec import CitusBackupResult, CitusJobConfig, PointRequest
from .standby import skip_unless_primary

# The name is an annotation key, so it cannot contain "=". PostgreSQL allows 63 characters.
NAME = r"(?!(latest|previous|former)$)[A-Za-z0-9][A-Za-z0-9._-]{0,62}"
# How long to wait for WAL archiving.
ARCHIVE_SECONDS = 900
# The timeline, its history, and an LSN that precedes the restore point.
POSITION_QUERY = """SELECT pg_catalog.json_build_object('timeline', timeline,
    'lsn', pg_catalog.pg_current_wal_insert_lsn(),
    'history', pg_catalog.pg_read_file('pg_wal/' || timeline || '.history', 0, 1000000, true)) FROM
    (SELECT pg_catalog.substr(pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn()), 1, 8) AS timeline) AS now"""
# The fields of a NodeSize. A table emptied by DELETE keeps its size until VACUUM, so skip it.
# pg_stat_file() takes no lock, unlike pg_relation_size(), but covers only the first segment of 1 GiB.
SIZES_QUERY = """SELECT pg_catalog.json_build_object(
    'bytes', coalesce(pg_catalog.sum(CASE WHEN file.size < 1073741824 THEN file.size
        ELSE greatest(file.size, c.relpages * 8192::bigint) END), 0),
    'shards', (SELECT pg_catalog.count(*) FROM pg_catalog.pg_dist_placement
        JOIN pg_catalog.pg_dist_local_group USING (groupid)))
    FROM pg_catalog.pg_stat_user_tables s JOIN pg_catalog.pg_class t ON t.oid = s.relid
    JOIN pg_catalog.pg_class c ON c.oid IN (t.oid, t.reltoastrelid),
    pg_catalog.pg_stat_file(pg_catalog.pg_relation_filepath(c.oid), true) AS file
    WHERE t.relpersistence = 'p' AND NOT (s.n_live_tup = 0 AND s.n_tup_del >= greatest(t.reltuples, 1))"""
SWITCH_WAL_QUERY = """SELECT pg_catalog.json_build_object('segment', pg_catalog.pg_walfile_name(lsn), 'lsn', lsn)
    FROM pg_catalog.pg_switch_wal() AS lsn"""
# The oldest WAL segment that is not yet archived.
UNARCHIVED_QUERY = """SELECT pg_catalog.to_json(coalesce(pg_catalog.min(pg_catalog.left(name, 24)), ''))
    FROM pg_catalog.pg_ls_archive_statusdir() WHERE name ~ '^[0-9A-F]{24}[.]ready$'"""


@dataclass(frozen=True)
class _Position:
    # Eight hexadecimal digits.
    timeline: str
    lsn: str
    # The content of the timeline's history file.
    history: str = ""


@dataclass(frozen=True)
class _Switch:
    """The segment that pg_switch_wal() has completed, and the end of its records."""

    segment: str
    lsn: str


@skip_unless_primary
def main(job: Job) -> CitusBackupResult:
    requested = job.request(PointRequest)
    with job.locked("point.lock"):
        at, request = time.time(), requested or PointRequest()
        try:
            _validate_restore_point_name(job, request.name or _format_automatic_name())
        except NotReachable:
            metrics.record_result(job, lambda state: replace(state, point=Outcome(False, at), reachable=False))
            raise
        try:
            if request.name:
                # Reserve the name: even if this job fails, it may be in the WAL of some nodes.
                job.update_state(lambda state: replace(state, reserved_names=[*state.reserved_names, request.name]))
            with job.database() as session:
                point = create_restore_point(job.config, session, request.name)
            if gap := wal_gap.find_gap(job.pgbackrest, job.read_repository(), point):
                usable_at = _find_time_of_newest_usable_point(job)
                job.update_state(lambda state: replace(state, has_gap=True, point_created_at=usable_at))
                raise BackupFailed(gap)
            point = replace(point, accepted=job.config.deployment in request.confirm)
            job.update_state(lambda state: replace(state, unlisted_points=[*state.unlisted_points, point]))
            is_listed = record_restore_points_in_repository(job)
            drop = retention.write_restore_points_to_keep(job)
            if is_listed:
                retention.thin_restore_points(job)
        except (BackupFailed, OSError):
            metrics.record_result(job, lambda state: replace(state, point=Outcome(False, at)))
            raise
        scope = describe_scope(job.config.shown, (each.stanza for each in point.nodes.values()), map(int, point.nodes))
        metrics.record_result(
            job,
            lambda state: replace(
                state,
                point=Outcome(True, at),
                point_created_at=point.at,
                has_gap=False,
                reachable=True,
                # A scheduled point may precede the first backup of a new node that has its own repository.
                point_scope=scope if requested else state.point_scope,
                drop=drop,
            ),
        )
        # This gives the next point a later time and another name.
        wait.until(lambda: time.time() > point.at, 1)
    name = point.name
    text = f"created restore point {name} on {len(point.nodes)} nodes in {time.time() - at:.1f} s"
    if not is_listed:
        text += "; it will be listed in the repository after the running backup finishes"
    warning = retention.describe_size_drop(job.config.deployment, name, drop) if drop else None
    return CitusBackupResult(Finding.step("BACKUP_CREATE_RESTORE_POINT", text), warning, name)


def _find_time_of_newest_usable_point(job: Job) -> float:
    """Return a Unix time, or 0 if there is no such point. Like find_gap(), this skips the stanzas that are absent."""
    stanzas = job.read_repository()
    own = stanzas.keys() & {node.stanza for node in job.config.nodes}
    backups = {name: archive.inspect_backups(job.pgbackrest, name, stanzas[name]) for name in own}
    points = [*list_restore_points(stanzas), *job.load_state().unlisted_points]
    for point in sorted(points, key=lambda each: each.at, reverse=True):
        positions = [each for each in point.nodes.values() if each.stanza in backups]
        if positions and all(find_base_backup(each, backups[each.stanza], point.at) for each in positions):
            return point.at
    return 0


def _format_automatic_name() -> str:
    return time.strftime("cistern-%Y%m%dT%H%M%SZ", time.gmtime())


def _validate_restore_point_name(job: Job, name: str) -> None:
    """Raise BackupFailed if a restore point name is invalid or already in use.

    Names must be unique: recovery stops at the first restore point with the name, which could differ between nodes.
    """
    if not re.fullmatch(NAME, name):
        raise BackupFailed(
            Finding(
                "BACKUP_POINT_NAME_INVALID",
                f"{name!r} is not a valid restore point name; use up to 63 letters, digits, dots, - and _",
            )
        )
    is_listed = any(f"{PREFIX}{name}" in backup.annotations for backup in job.read_stanza().backups)
    state = job.load_state()
    if is_listed or name in [*(point.name for point in state.unlisted_points), *state.reserved_names]:
        raise BackupFailed(Finding("BACKUP_POINT_EXISTS", f"restore point {name} already exists; choose another name"))


def create_restore_point(config: CitusJobConfig, session: Session, requested_name: str) -> RestorePoint:
    """Create the restore point and wait until its WAL is archived. An empty name selects an automatic one."""
    session.execute("SET lock_timeout = '2s'")
    before = nodes.query_all_nodes(session, _Position, POSITION_QUERY)
    if not before:
        # The timer keeps running on a coordinator that was emptied for a restore. Its point would become `latest`.
        problem = "cannot create a restore point: the coordinator's pg_dist_node is empty"
        remedy = "If it has lost its data, see docs/recovery/citus-recovery.md. Otherwise, run cistern.core.citus"
        raise BackupFailed(Finding("BACKUP_UNKNOWN_NODE", problem, remedy))
    stanzas = _map_endpoints_to_stanzas(config, before)
    if unknown := [endpoint for endpoint in before if endpoint not in stanzas]:
        raise BackupFailed(
            Finding(
                "BACKUP_UNKNOWN_NODE",
                f"cannot create a restore point: node {', '.join(unknown)} is not in the inventory and has no backup",
                "Add the node to the inventory, then run cistern.core.citus",
            )
        )
    name = nodes.run_between_long_transactions(
        session, lambda: _execute_create_restore_point(config, session, requested_name), config.pause_workers
    )
    # Round up, so that a restore to a time never includes a later commit.
    at = math.ceil(time.time())
    # Measure afterwards, so that a point that follows a deletion is never recorded with the old size.
    sizes = nodes.query_all_nodes(session, NodeSize, SIZES_QUERY)
    switches = {node.group: node.value for node in nodes.query_all_nodes(session, _Switch, SWITCH_WAL_QUERY).values()}
    _wait_until_wal_archived(session, {group: switch.segment for group, switch in switches.items()})
    after = nodes.query_all_nodes(session, _Position, POSITION_QUERY) if config.ha else before
    timelines = _map_groups_to_timelines(before)
    if _map_groups_to_timelines(after) != timelines or switches.keys() != timelines.keys():
        raise BackupFailed(
            Finding(
                "BACKUP_POINT_INTERRUPTED",
                f"the primary of a Citus node group changed while restore point {name} was being created; create "
                "another restore point with a new name",
            )
        )
    return RestorePoint(
        name=name,
        at=at,
        cluster=config.stanza,
        nodes={
            str(node.group): replace(_parse_position(stanzas[endpoint], node.value), end=switches[node.group].lsn)
            for endpoint, node in before.items()
        },
        sizes={stanzas[endpoint]: node.value for endpoint, node in sizes.items() if endpoint in before},
    )


def _map_endpoints_to_stanzas(config: CitusJobConfig, positions: Mapping[str, NodeValue[_Position]]) -> dict[str, str]:
    """With high availability, the stanza is looked up by Citus node group, because a failover changes the address."""
    if not config.ha:
        return {node.endpoint: node.stanza for node in config.nodes}
    by_group = {node.group: node.stanza for node in config.nodes}
    return {endpoint: by_group[node.group] for endpoint, node in positions.items() if node.group in by_group}


def _map_groups_to_timelines(positions: Mapping[str, NodeValue[_Position]]) -> dict[int, str]:
    return {node.group: node.value.timeline for node in positions.values()}


def _execute_create_restore_point(config: CitusJobConfig, session: Session, requested_name: str) -> str:
    name = requested_name or _format_automatic_name()
    with nodes.pause_worker_commits(session, config.deployment) if config.pause_workers else contextlib.nullcontext():
        session.execute(f"{nodes.LIMIT_LOCK_WAIT}; SELECT pg_catalog.citus_create_restore_point(%s)", [name])
    return name


def read_local_position(job: Job) -> WalPosition:
    with job.database() as session:
        text = session.fetch_value(str, f"SELECT pg_catalog.json_strip_nulls(({POSITION_QUERY}))::text")
    return _parse_position(job.config.stanza, records.load(_Position, json.loads(text)))


def _parse_position(stanza: str, position: _Position) -> WalPosition:
    return WalPosition(stanza, int(position.timeline, 16), position.lsn, parse_timeline_history(position.history))


def parse_timeline_history(history: str) -> list[tuple[int, str]]:
    """Parse a timeline history file into [(timeline, LSN of the switch to the next timeline), ...]."""
    lines = [line.split("\t") for line in history.splitlines() if line.strip() and not line.startswith("#")]
    return [(int(timeline), lsn) for timeline, lsn, *_reason in lines]


def _wait_until_wal_archived(session: Session, last: Mapping[int, str]) -> None:
    """`last` is {node group: the segment to wait for}."""
    # The oldest segment that each node has yet to archive. Segments after the restore point are irrelevant.
    late: dict[str, str] = {}
    polls = wait.poll_while_progressing(lambda: late, ARCHIVE_SECONDS, 0.5)
    for _elapsed in polls:
        oldest = nodes.query_all_nodes(session, str, UNARCHIVED_QUERY)
        late = {at: node.value for at, node in oldest.items() if node.value and node.value <= last[node.group]}
        if not late:
            return
    names = " and ".join(split_endpoint(endpoint)[0] for endpoint in late)
    problem = f"WAL archiving on {names} has made no progress for {ARCHIVE_SECONDS} s; check the PostgreSQL log there"
    raise BackupFailed(Finding("BACKUP_WAL_ARCHIVE_TIMEOUT", problem))


def record_restore_points_in_repository(job: Job) -> bool:
    """Store new restore points in the repository, as pgBackRest annotations of the newest full backup.

    Return False if there is no full backup yet or the stanza is locked.
    """
    points = job.load_state().unlisted_points
    full = [backup for backup in job.read_stanza().backups if backup.type == "full"]
    if not points or not full:
        return not points
    if not job.annotate(full[-1].label, map(format_annotation, points)):
        return False
    job.update_state(lambda state: replace(state, unlisted_points=[]))
    return True
