"""`point`: a restore point, one moment that all nodes have in common, and what a restore to it needs to know.

It counts when the WAL of every node up to it is in the repository. Which there are stands beside the backups of the
coordinator, as annotations of its newest full one: who has the repository has the list.
"""

import contextlib
import json
import re
import time

from ...citus import client
from ..errors import BackupFailed
from ..pgbackrest import LOCKED, Failure
from . import metrics, nodes, retention
from .listing import PREFIX

# It stands before the = of an annotation, and PostgreSQL takes no longer one.
NAME = r"(?!(latest|former)$)[A-Za-z0-9][A-Za-z0-9._-]{0,62}"
# How long a node may take to put its WAL into the repository.
ARCHIVE_SECONDS = 900
# The timeline, an LSN that is surely before the point, and how the timeline came about.
BEFORE = """SELECT pg_catalog.json_build_object('timeline', timeline, 'lsn', pg_catalog.pg_current_wal_insert_lsn(),
    'history', pg_catalog.pg_read_file('pg_wal/' || timeline || '.history', 0, 1000000, true)) FROM
    (SELECT pg_catalog.substr(pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn()), 1, 8) AS timeline) AS now"""
# [bytes in the node's tables, its shard count]. A table emptied by DELETE keeps its size until VACUUM, so skip it.
# pg_stat_file() takes no lock, unlike pg_relation_size(), but covers only the first segment of 1 GiB.
SIZES = """SELECT pg_catalog.json_build_array(
    coalesce(pg_catalog.sum(CASE WHEN file.size < 1073741824 THEN file.size
        ELSE greatest(file.size, c.relpages * 8192::bigint) END), 0),
    (SELECT pg_catalog.count(*) FROM pg_catalog.pg_dist_placement JOIN pg_catalog.pg_dist_local_group USING (groupid)))
    FROM pg_catalog.pg_stat_user_tables s JOIN pg_catalog.pg_class t ON t.oid = s.relid
    JOIN pg_catalog.pg_class c ON c.oid IN (t.oid, t.reltoastrelid),
    pg_catalog.pg_stat_file(pg_catalog.pg_relation_filepath(c.oid), true) AS file
    WHERE t.relpersistence = 'p' AND NOT (s.n_live_tup = 0 AND s.n_tup_del >= greatest(t.reltuples, 1))"""
SWITCH = "SELECT pg_catalog.to_json(pg_catalog.pg_walfile_name(pg_catalog.pg_switch_wal()))"
# The oldest segment that waits for the repository.
WAITS = """SELECT pg_catalog.to_json(coalesce(pg_catalog.min(pg_catalog.left(name, 24)), ''))
    FROM pg_catalog.pg_ls_archive_statusdir() WHERE name ~ '^[0-9A-F]{24}[.]ready$'"""


def main(job):
    with job.locked("point.lock"):
        at = time.time()
        request = job.request()
        given = request.get("name")
        name = given or time.strftime("cistern-%Y%m%dT%H%M%SZ", time.gmtime(at))
        _is_new(job, name)
        try:
            if given:
                # it may be in the WAL of some nodes when this run has failed
                job.remember(names=[*job.remembered().get("names", []), name])
            with job.database() as connection:
                record = make(job, connection, name, at)
            if job.deployment in request.get("confirm", ()):
                record["accepted"] = True
            job.remember(points={**job.remembered().get("points", {}), name: record})
            noted = annotate(job)
            drop = retention.publish(job)
        except (BackupFailed, OSError):
            metrics.report(job, point={"ok": False, "at": at})
            raise
        metrics.report(job, point={"ok": True, "at": at, "made": at, "name": name, "drop": drop})
    seconds = time.time() - at
    later = (
        "" if noted else "; [BACKUP_POINT_LISTING_DEFERRED] it is listed when the backup has ended that is being taken"
    )
    return {
        "text": (
            f"[BACKUP_CREATE_RESTORE_POINT] restore point {name} on {len(record['nodes'])} nodes in {seconds:.1f} "
            f"s{later}"
        ),
        "name": name,
        "warning": retention.describe_shrink(job, name, drop) if drop else "",
    }


def _is_new(job, name):
    """Refuse a name that there is: a restore ends at the first point of it, which may be another one on each node."""
    if not re.fullmatch(NAME, name):
        raise BackupFailed(
            f"[BACKUP_POINT_NAME_INVALID] {name!r} is no name of a restore point; write up to 63 letters, "
            "digits, dots, - and _"
        )
    noted = [each.get("annotation") or {} for each in job.pgbackrest.info().get(job.stanza, {}).get("backup", [])]
    known = job.remembered()
    if name in [*known.get("points", {}), *known.get("names", [])] or any(f"{PREFIX}{name}" in each for each in noted):
        raise BackupFailed(f"[BACKUP_POINT_EXISTS] there is a restore point {name}; write another name")


def make(job, connection, name, at):
    """Make the point, wait until its WAL is in the repository, and return {at, sizes, nodes: {group: [...]}}."""
    client.run(connection, "SET lock_timeout = '2s'")
    before = nodes.on_all(connection, BEFORE)
    stanzas = {(node["address"], node["port"]): node["stanza"] for node in job.nodes}
    unknown = [" ".join(map(str, each)) for each in before if each not in stanzas]
    if unknown:
        raise BackupFailed(
            f"[BACKUP_UNKNOWN_NODE] the inventory has no {' and no '.join(unknown)}, which the cluster has: "
            "it has no backup"
        )
    nodes.patiently(lambda: _create(job, connection, name))
    # Measure afterwards, so that a point that follows a deletion is never recorded with the old size.
    sizes = nodes.on_all(connection, SIZES)
    _wait_archived(connection, nodes.on_all(connection, SWITCH))
    return {
        "at": round(at),
        "sizes": {stanzas[each]: size for each, (_group, size) in sizes.items() if each in before},
        "nodes": {
            str(group): [stanzas[each], int(found["timeline"], 16), found["lsn"], ancestry(found["history"] or "")]
            for each, (group, found) in before.items()
        },
    }


def _create(job, connection, name):
    with nodes.writes_paused(connection, job.deployment) if job.pause_workers else contextlib.nullcontext():
        client.run(connection, "SELECT pg_catalog.citus_create_restore_point(%s)", [name])


def ancestry(history):
    """Return [[timeline, LSN at which it was left], ...] of the text of a .history file."""
    lines = [line.split("\t") for line in history.splitlines() if line.strip() and not line.startswith("#")]
    return [[int(timeline), lsn] for timeline, lsn, *_why in lines]


def _wait_archived(connection, segments):
    until = time.monotonic() + ARCHIVE_SECONDS
    while True:
        waiting = nodes.on_all(connection, WAITS)
        late = [each for each, (_group, oldest) in waiting.items() if oldest and oldest <= segments[each][1]]
        if not late:
            return
        if time.monotonic() > until:
            names = " and ".join(address for address, _port in late)
            raise BackupFailed(
                f"[BACKUP_WAL_ARCHIVE_TIMEOUT] the WAL of {names} does not get into the repository; "
                "the log of the server says why"
            )
        time.sleep(0.5)


def annotate(job):
    """Note the points that are not noted yet beside the newest full backup; False where that has to wait."""
    points = job.remembered().get("points", {})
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
    job.remember(points={})
    return True
