"""Detect WAL that the archive lacks although the server no longer keeps it. Only a new backup closes such a gap.

A former primary may have failed before it archived the WAL, pgBackRest may have dropped it or written it to another
directory, or it may have been deleted.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from ...citus.restore.points import RestorePoint, WalPosition
from ...host.findings import Finding
from ..pgbackrest import PgBackRest, Stanza
from . import archive
from .base_backup import find_base_backup, find_missing_wal
from .job import Job

# The first WAL file that PostgreSQL does not consider archived.
PENDING_QUERY = """SELECT least(pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn()) COLLATE "C",
    pg_catalog.min(pg_catalog.left(name, -6) COLLATE "C"))
    FROM pg_catalog.pg_ls_archive_statusdir() WHERE name ~ '^([0-9A-F]{24}|[0-9A-F]{8}[.]history)[.]ready$'"""


def find_gap(pgbackrest: PgBackRest, stanzas: Mapping[str, Stanza], point: RestorePoint) -> Finding | None:
    """Return why a restore point cannot be restored, or None.

    If each machine has its own directory as the repository, the other nodes' stanzas are absent, and are skipped.
    """
    visible = (each for each in point.nodes.values() if each.stanza in stanzas)
    return next(filter(None, (_find_gap(pgbackrest, stanzas[each.stanza], each, point.at) for each in visible)), None)


def find_own_gap(job: Job, position: WalPosition, at: float) -> Finding | None:
    """Return why a restore point at this node's current position would need a new backup, or None."""
    with job.database() as session:
        pending = session.fetch_value(str, PENDING_QUERY)
    return _find_gap(job.pgbackrest, job.read_stanza(), position, at, pending)


def _find_gap(
    pgbackrest: PgBackRest, stanza: Stanza, position: WalPosition, at: float, pending: str = ""
) -> Finding | None:
    """Check the newest base backup, since any older one needs the same WAL. Files from `pending` on may be missing."""
    backups = archive.list_present_backups(pgbackrest, position.stanza, stanza)
    # Checksum errors must not cause one backup after another.
    base = find_base_backup(position, [replace(each, error=False) for each in backups], at)
    if base:
        missing = find_missing_wal(position, archive.inspect_backup(pgbackrest, position.stanza, stanza, base))
        if not missing or (pending and missing >= pending):
            return None
        problem = f"the repository lacks the WAL file {missing} of {position.stanza}"
    else:
        problem = f"the repository has no backup of the current data of {position.stanza}"
    return Finding(
        "BACKUP_WAL_GAP",
        f"{problem}, so later changes can be restored only from a new backup",
        "That node's next archive check takes the backup. To take it now, run cistern.core.citus_backup",
        values={"has_backup": base is not None},
    )
