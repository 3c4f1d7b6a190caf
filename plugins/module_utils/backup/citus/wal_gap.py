"""Detect WAL that a former primary never archived. Standbys do not archive, so only a new backup closes such a gap."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import replace

from ...citus.restore.points import BaseBackup, WalPosition
from ...host.findings import Finding
from ..pgbackrest import QUERY_TIMEOUT_SECONDS
from .base_backup import find_base_backup, parse_lsn
from .job import Job

SEGMENT_BYTES_QUERY = "SELECT bytes_per_wal_segment FROM pg_catalog.pg_control_init()"
# VERSION-ARCHIVE_NUMBER/DIRECTORY/SEGMENT-CHECKSUM. The number increases when the stanza gets another database cluster.
ARCHIVED_SEGMENT = re.compile(r"^[\d.]+-(\d+)/[0-9A-F]{16}/([0-9A-F]{24})-", re.MULTILINE)


def find_gap(job: Job, positions: Iterable[WalPosition], at: float) -> Finding | None:
    """Report the first position that WAL replay cannot reach from the newest backup before the Unix time `at`.

    Only earlier timelines are checked, so the archive is not listed once the current timeline has a backup.
    """
    promoted = [position for position in positions if position.history]
    stanzas = job.pgbackrest.info() if promoted else {}
    for position in promoted:
        backups = stanzas[position.stanza].backups if position.stanza in stanzas else []
        # Checksum errors must not cause one backup after another.
        base = find_base_backup(position, [replace(each, error=False) for each in backups], at)
        if not base or base.timeline == position.timeline:
            continue
        with job.database() as session:
            required = list_required_segments(base, position.history, session.fetch_value(int, SEGMENT_BYTES_QUERY))
        if missing := sorted({*required} - _read_archived_segments(job, position.stanza)):
            return Finding(
                "BACKUP_WAL_GAP",
                f"a former primary of {position.stanza} did not archive {len(missing)} WAL files ({missing[0]} to "
                f"{missing[-1]}), so later changes can be restored only from a new backup",
                "The next archive check takes that backup. To take it now, run cistern.core.citus_backup "
                f"-e cistern_target={job.config.deployment}",
            )
    return None


def list_required_segments(base: BaseBackup, history: Sequence[tuple[int, str]], segment_bytes: int) -> list[str]:
    """Return the names of the WAL segments from the end of a backup to the last timeline switch.

    Recovery reads the segment that contains a switch from the newer timeline (XLogFileReadAnyTLI).
    """
    names: list[str] = []
    start = parse_lsn(base.lsn) // segment_bytes
    for timeline, lsn in history:
        if timeline >= base.timeline:
            end = parse_lsn(lsn) // segment_bytes
            numbers = (divmod(number, (1 << 32) // segment_bytes) for number in range(start, end))
            names += [f"{timeline:08X}{high:08X}{low:08X}" for high, low in numbers]
            start = end
    return names


def _read_archived_segments(job: Job, stanza: str) -> set[str]:
    path = f"archive/{stanza}"
    output = job.pgbackrest.call("repo-ls", "--recurse", seconds=QUERY_TIMEOUT_SECONDS, stanza=False, path=path)
    found = [(int(archive), name) for archive, name in ARCHIVED_SEGMENT.findall(output)]
    current = max((archive for archive, _name in found), default=0)
    return {name for archive, name in found if archive == current}
