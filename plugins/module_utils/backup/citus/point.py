"""The `point` operation: create a restore point, to which all nodes can be restored consistently.

A point is valid once every node has archived its WAL up to it. Points are recorded as annotations of the coordinator's
newest full backup, so the repository alone is enough to list them.
"""

import contextlib
import json
import re
import time

from ...citus import client
from ...host.findings import Finding
from ..errors import BackupFailed
from ..pgbackrest import LOCKED, Failure
from . import metrics, nodes, retention
from .listing import PREFIX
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
# [bytes in the node's tables, its shard count]. A table emptied by DELETE keeps its size until VACUUM, so skip it.
# pg_stat_file() takes no lock, unlike pg_relation_size(), but covers only the first segment of 1 GiB.
SIZES_QUERY = """SELECT pg_catalog.json_build_array(
    coalesce(pg_catalog.sum(CASE WHEN file.size < 1073741824 THEN file.size
        ELSE greatest(file.size, c.relpages * 8192::bigint) END), 0),
    (SELECT pg_catalog.count(*) FROM pg_catalog.pg_dist_placement JOIN pg_catalog.pg_dist_local_group USING (groupid)))
    FROM pg_catalog.pg_stat_user_tables s JOIN pg_catalog.pg_class t ON t.oid = s.relid
    JOIN pg_catalog.pg_class c ON c.oid IN (t.oid, t.reltoastrelid),
    pg_catalog.pg_stat_file(pg_catalog.pg_relation_filepath(c.oid), true) AS file
    WHERE t.relpersistence = 'p' AND NOT (s.n_live_tup = 0 AND s.n_tup_del >= greatest(t.reltuples, 1))"""
SWITCH_WAL_QUERY = "SELECT pg_catalog.to_json(pg_catalog.pg_walfile_name(pg_catalog.pg_switch_wal()))"
# The oldest WAL segment that is not yet archived.
UNARCHIVED_QUERY = """SELECT pg_catalog.to_json(coalesce(pg_catalog.min(pg_catalog.left(name, 24)), ''))
    FROM pg_catalog.pg_ls_archive_statusdir() WHERE name ~ '^[0-9A-F]{24}[.]ready$'"""


@skip_unless_primary
def main(job):
    with job.locked("point.lock"):
        at = time.time()
        request = job.request()
        requested_name = request.get("name")
        name = requested_name or time.strftime("cistern-%Y%m%dT%H%M%SZ", time.gmtime(at))
        _validate_restore_point_name(job, name)
        try:
            if requested_name:
                # Reserve the name: even if this job fails, it may be in the WAL of some nodes.
                job.update_state(names=[*job.load_state().get("names", []), name])
            with job.database() as connection:
                record = create_restore_point(job, connection, name, at)
            if job.deployment in request.get("confirm", ()):
                record["accepted"] = True
            job.update_state(points={**job.load_state().get("points", {}), name: record})
            is_listed = record_restore_points_in_repository(job)
            drop = retention.write_restore_points_to_keep(job)
        except (BackupFailed, OSError):
            metrics.record_job_results(job, point={"ok": False, "at": at})
            raise
        metrics.record_job_results(job, point={"ok": True, "at": at, "made": at, "name": name, "drop": drop})
    seconds = time.time() - at
    deferral = (
        "" if is_listed else "; [BACKUP_POINT_LISTING_DEFERRED] it will be listed after the running backup finishes"
    )
    return {
        "text": (
            f"[BACKUP_CREATE_RESTORE_POINT] created restore point {name} on {len(record['nodes'])} nodes in "
            f"{seconds:.1f} s{deferral}"
        ),
        "name": name,
        "warning": retention.format_size_drop_warning(job, name, drop) if drop else "",
    }


def _validate_restore_point_name(job, name):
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
    annotations = [each.get("annotation") or {} for each in job.pgbackrest.info().get(job.stanza, {}).get("backup", [])]
    known = job.load_state()
    if name in [*known.get("points", {}), *known.get("names", [])] or any(
        f"{PREFIX}{name}" in each for each in annotations
    ):
        raise BackupFailed(Finding("BACKUP_POINT_EXISTS", f"restore point {name} already exists; choose another name"))


def create_restore_point(job, connection, name, at):
    """Create the restore point and wait until its WAL is archived.

    Return {at, sizes: {stanza: [bytes, shards]}, nodes: {group: [stanza, timeline, LSN, timeline history]}}.
    """
    client.execute_statement(connection, "SET lock_timeout = '2s'")
    before = nodes.query_all_nodes(connection, POSITION_QUERY)
    stanzas = _map_endpoints_to_stanzas(job, before)
    unknown = [" ".join(map(str, each)) for each in before if each not in stanzas]
    if unknown:
        raise BackupFailed(
            Finding(
                "BACKUP_UNKNOWN_NODE",
                f"cannot create a restore point: node {', '.join(unknown)} is not in the inventory and has no backup",
            )
        )
    nodes.retry_on_lock_timeout(lambda: _execute_create_restore_point(job, connection, name))
    # Measure afterwards, so that a point that follows a deletion is never recorded with the old size.
    sizes = nodes.query_all_nodes(connection, SIZES_QUERY)
    _wait_until_wal_archived(connection, nodes.query_all_nodes(connection, SWITCH_WAL_QUERY))
    if job.has_ha and _map_groups_to_timelines(
        nodes.query_all_nodes(connection, POSITION_QUERY)
    ) != _map_groups_to_timelines(before):
        raise BackupFailed(
            Finding(
                "BACKUP_POINT_INTERRUPTED",
                f"the primary of a Citus node group changed while restore point {name} was "
                "being created; create another restore point with a new name",
            )
        )
    return {
        "at": round(at),
        "sizes": {stanzas[each]: size for each, (_group, size) in sizes.items() if each in before},
        "nodes": {
            str(group): [
                stanzas[each],
                int(found["timeline"], 16),
                found["lsn"],
                parse_timeline_history(found["history"] or ""),
            ]
            for each, (group, found) in before.items()
        },
    }


def _map_endpoints_to_stanzas(job, positions):
    """Return each Citus node's pgBackRest stanza, as {(address, port): stanza}.

    With high availability, the stanza is looked up by Citus node group, because a failover changes the address.
    """
    if not job.has_ha:
        return {(node["address"], node["port"]): node["stanza"] for node in job.nodes}
    by_group = {node["group"]: node["stanza"] for node in job.nodes}
    return {each: by_group[group] for each, (group, _found) in positions.items() if group in by_group}


def _map_groups_to_timelines(positions):
    return {group: found["timeline"] for group, found in positions.values()}


def _execute_create_restore_point(job, connection, name):
    with nodes.pause_worker_commits(connection, job.deployment) if job.pause_workers else contextlib.nullcontext():
        client.execute_statement(connection, "SELECT pg_catalog.citus_create_restore_point(%s)", [name])


def parse_timeline_history(history):
    """Parse a timeline history file into [[timeline, LSN of the switch to the next timeline], ...]."""
    lines = [line.split("\t") for line in history.splitlines() if line.strip() and not line.startswith("#")]
    return [[int(timeline), lsn] for timeline, lsn, *_why in lines]


def _wait_until_wal_archived(connection, segments):
    until = time.monotonic() + ARCHIVE_SECONDS
    last = dict(segments.values())
    while True:
        waiting = nodes.query_all_nodes(connection, UNARCHIVED_QUERY)
        late = [each for each, (group, oldest) in waiting.items() if oldest and oldest <= last[group]]
        if not late:
            return
        if time.monotonic() > until:
            names = " and ".join(address for address, _port in late)
            raise BackupFailed(
                Finding(
                    "BACKUP_WAL_ARCHIVE_TIMEOUT",
                    f"timed out waiting for WAL archiving on {names}; check the PostgreSQL log there",
                )
            )
        time.sleep(0.5)


def record_restore_points_in_repository(job):
    """Store new restore points in the repository, as pgBackRest annotations of the newest full backup.

    Return False if there is no full backup yet or the stanza is locked.
    """
    points = job.load_state().get("points", {})
    full = [each for each in job.pgbackrest.info().get(job.stanza, {}).get("backup", []) if each["type"] == "full"]
    if not points or not full:
        return not points
    notes = [f"--annotation={PREFIX}{name}={json.dumps(each, separators=(',', ':'))}" for name, each in points.items()]
    try:
        job.pgbackrest.call("annotate", f"--set={full[-1]['label']}", *notes)
    except Failure as error:
        if error.code != LOCKED:
            raise
        return False
    job.update_state(points={})
    return True
