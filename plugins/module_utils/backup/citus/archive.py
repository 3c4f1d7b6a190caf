"""Read which backups and WAL files a repository really has. `pgbackrest info` shows only the first and last segment."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable
from dataclasses import replace

from ...citus.restore.points import ArchivedWal, BaseBackup
from ..pgbackrest import BackupFiles, PgBackRest, Stanza
from .base_backup import parse_lsn

# The values that wal_segment_size can have, with its default first.
SEGMENT_SIZES = [1 << power for power in (24, *range(20, 31))]
# An archive has a directory for each timeline and 4 GiB of WAL. A checksum follows the name of a complete segment.
DIRECTORY = re.compile(r"[0-9A-F]{16}")
SEGMENT = re.compile(r"([0-9A-F]{8})([0-9A-F]{8})([0-9A-F]{8})-.*")
HISTORY = re.compile(r"([0-9A-F]{8})\.history")


def inspect_backups(pgbackrest: PgBackRest, name: str, stanza: Stanza) -> list[BaseBackup]:
    """Return the backups of the stanza `name` whose files exist, each with its WAL. This lists the whole archive."""
    backups = list_present_backups(pgbackrest, name, stanza)
    listings = {
        archive: _list_names(pgbackrest, f"archive/{name}/{archive}", "--recurse")
        for archive in {stanza.files[each.label].archive for each in backups}
    }
    segment_bytes = _infer_segment_bytes(stanza.files.values())
    runs = {archive: _describe_wal(names, segment_bytes) for archive, names in listings.items()}
    return [_add_wal(each, stanza.files[each.label], runs[stanza.files[each.label].archive]) for each in backups]


def inspect_backup(pgbackrest: PgBackRest, name: str, stanza: Stanza, backup: BaseBackup) -> BaseBackup:
    """Return one backup with its WAL. This lists only the directories from the start of that backup onwards."""
    files = stanza.files[backup.label]
    path = f"archive/{name}/{files.archive}"
    names = _list_names(pgbackrest, path)
    for directory in [each for each in names if DIRECTORY.fullmatch(each) and each >= files.start_segment[:16]]:
        names += _list_names(pgbackrest, f"{path}/{directory}")
    return _add_wal(backup, files, _describe_wal(names, _infer_segment_bytes(stanza.files.values())))


def list_present_backups(pgbackrest: PgBackRest, name: str, stanza: Stanza) -> list[BaseBackup]:
    """Omit a backup if its directory, or that of a backup that it depends on, has been deleted."""
    present = {*_list_names(pgbackrest, f"backup/{name}")} if stanza.backups else set()
    return [each for each in stanza.backups if {each.label, *stanza.files[each.label].references} <= present]


def _list_names(pgbackrest: PgBackRest, path: str, *options: str) -> list[str]:
    """Return the base names of a directory's entries. pgBackRest's io-timeout ends a listing that stalls."""
    output = pgbackrest.call("repo-ls", "--output=json", *options, stanza=False, path=path)
    return [entry.rpartition("/")[2] for entry in json.loads(output)]


def _infer_segment_bytes(backups: Iterable[BackupFiles]) -> int:
    """Return the size with which each backup starts in the segment that it names. The server may be down."""
    starts = [(parse_lsn(each.start_lsn) % (1 << 32), int(each.start_segment[16:] or "0", 16)) for each in backups]
    fitting = (size for size in SEGMENT_SIZES if all(offset // size == number for offset, number in starts))
    return next(fitting, SEGMENT_SIZES[0])


def _describe_wal(names: list[str], segment_bytes: int) -> ArchivedWal:
    fields = ([int(part, 16) for part in found.groups()] for found in map(SEGMENT.fullmatch, names) if found)
    segments = {(timeline, (high << 32) // segment_bytes + low) for timeline, high, low in fields}
    runs: list[tuple[int, int, int]] = []
    for timeline, number in sorted(segments):
        first = runs.pop()[1] if (timeline, number - 1) in segments else number
        runs.append((timeline, first, number))
    histories = sorted(int(found[1], 16) for found in map(HISTORY.fullmatch, names) if found)
    return ArchivedWal(segment_bytes=segment_bytes, start=0, runs=runs, histories=histories)


def _add_wal(backup: BaseBackup, files: BackupFiles, wal: ArchivedWal) -> BaseBackup:
    return replace(backup, wal=replace(wal, start=parse_lsn(files.start_lsn) // wal.segment_bytes))
