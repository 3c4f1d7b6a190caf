"""Select the base backup from which a node can be recovered to a restore point. Does no I/O."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from ...citus.restore.points import BaseBackup, RestorePoint, WalPosition
from .. import shrink

# Tolerated clock skew between nodes.
CLOCK_SKEW_SECONDS = 600
# A deletion can span several restore points, so each is compared with all those of this period before it.
SIZE_DROP_WINDOW_SECONDS = 3600


def parse_lsn(lsn: str) -> int:
    """Return an LSN, such as 0/4028170, as a number."""
    high, low = lsn.split("/")
    return (int(high, 16) << 32) + int(low, 16)


def find_base_backup(position: WalPosition, backups: Iterable[BaseBackup], at: float) -> BaseBackup | None:
    """Return the newest backup from which WAL replay can reach a restore point's position on this node, or None.

    A backup whose `wal` is known counts only if none of that WAL is missing.

    LSNs start again when a node is reinstalled, so backups are also compared by time: apart from clock skew, they must
    precede `at`, the Unix time of the restore point.
    """
    ends = {timeline: parse_lsn(lsn) for timeline, lsn in [*position.history, (position.timeline, position.lsn)]}
    before = [each for each in backups if each.at <= at + CLOCK_SKEW_SECONDS and each.timeline in ends]
    candidates = [each for each in before if parse_lsn(each.lsn) <= ends[each.timeline]]
    # Use a backup with checksum errors only if there is no other.
    candidates.sort(key=lambda each: (not each.error, each.at), reverse=True)
    return next((each for each in candidates if not find_missing_wal(position, each)), None)


def find_missing_wal(position: WalPosition, backup: BaseBackup) -> str:
    """Return the name of the first WAL file that recovery from a backup to a position would lack, or "".

    Recovery reads the segment that contains a timeline switch from the newer timeline (XLogFileReadAnyTLI).
    """
    if not (wal := backup.wal):
        return ""
    size, number = wal.segment_bytes, wal.start
    # (timeline, the first segment that is not read from it)
    ends = [(timeline, parse_lsn(lsn) // size) for timeline, lsn in position.history if timeline >= backup.timeline]
    ends.append((position.timeline, (parse_lsn(position.end or position.lsn) - 1) // size + 1))
    for timeline, end in ends:
        if timeline == position.timeline != backup.timeline and timeline not in wal.histories:
            return f"{timeline:08X}.history"
        reached = max((last + 1 for at, first, last in wal.runs if at == timeline and first <= number), default=0)
        if (number := max(number, reached)) < end:
            high, low = divmod(number, (1 << 32) // size)
            return f"{timeline:08X}{high:08X}{low:08X}"
        number = end
    return ""


def select_usable_points(
    points: Iterable[RestorePoint], backups: Mapping[str, Sequence[BaseBackup]]
) -> list[RestorePoint]:
    """Return the restore points that every node can reach from one of its `backups`, which are listed by stanza."""
    return [
        point
        for point in points
        if all(find_base_backup(each, backups.get(each.stanza, []), point.at) for each in point.nodes.values())
    ]


def find_restore_points_after_size_drop(points: Sequence[RestorePoint]) -> tuple[dict[str, shrink.SizeDrop], set[str]]:
    """Find the restore points at which the database was much smaller than before, which suggests data loss.

    `points` are one cluster's restore points, newest first. Return ({name of such a point: its drop}, the names of the
    restore points to keep so that the data can be recovered).
    """
    return shrink.find_backups_after_size_drop(
        points, compare_sizes, lambda point: point.name, SIZE_DROP_WINDOW_SECONDS
    )


def compare_sizes(older: RestorePoint, newer: RestorePoint) -> shrink.SizeDrop | None:
    return shrink.find_size_drop(_label_sizes(older), _label_sizes(newer))


def _label_sizes(point: RestorePoint) -> dict[str, int]:
    """Return the database size at a restore point, in total and per node, as {label: bytes}.

    Data loss is detected by comparing sizes that have the same label. A rebalance must not look like a loss, so each
    node's label includes its shard count.
    """
    by_node = {f"bytes in the {size.shards} shards of {stanza}": size.bytes for stanza, size in point.sizes.items()}
    return {"bytes": sum(by_node.values()), **by_node} if by_node else {}
