"""Combine the restic snapshots of all shards from one backup run into one Redis Cluster backup (a "set")."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace

from ...redis.backups import Backup
from ...redis.cluster import slots

# restic separates tags with commas, so a tag cannot contain one.
_COMMA = "+"


def format_slot_ranges_as_restic_tag(ranges: Iterable[str]) -> str:
    """Join hash slot ranges, such as ["0-5460", "7000"], into the value of a restic tag."""
    return _COMMA.join(ranges)


def parse_slot_ranges_from_restic_tag(tag: str) -> list[str]:
    """Return the hash slot ranges recorded in the restic tags or the manifest of a shard's snapshot."""
    return [text for text in tag.split(_COMMA) if text]


def format_cluster_backup_id(moment: int) -> str:
    """Format a cluster backup's Unix time as eight hex digits, so that it looks like a restic snapshot ID."""
    return f"{moment:08x}"


def merge_shard_snapshots(found: Iterable[Backup]) -> list[Backup]:
    """Combine the per-shard snapshots of each Redis Cluster backup into one entry. Other snapshots are unchanged."""
    sets: dict[int | str, list[Backup]] = {}
    for each in found:
        sets.setdefault(each.id if each.set is None else each.set, []).append(each)
    return [_build_cluster_backup(key, copies) if isinstance(key, int) else copies[0] for key, copies in sets.items()]


def _build_cluster_backup(moment: int, copies: list[Backup]) -> Backup:
    parts, uncovered = [], set(range(slots.COUNT))
    # A slot that migrated between two snapshots is complete in the later one.
    for each in sorted(copies, key=lambda copy: (copy.at, copy.original_id), reverse=True):
        own = uncovered & set(slots.expand_ranges(each.slots))
        if own:
            uncovered -= own
            parts.append(replace(each, slots=slots.convert_to_ranges(own)))
    name = format_cluster_backup_id(moment)
    return Backup(
        id=name,
        original_id=name,
        at=min(each.at for each in parts),
        verified=min(each.verified for each in parts),
        kept=parts[0].kept,
        accepted=all(each.accepted for each in parts),
        redis=max(each.redis for each in parts),
        host=f"{len(parts)} shards",
        keys=_aggregate(sum, [each.keys for each in parts]),
        bytes=_aggregate(sum, [each.bytes for each in parts]),
        rdb=_aggregate(max, [each.rdb for each in parts]),
        # The intersection of the snapshots' ranges.
        aof_since=_aggregate(max, [each.aof_since for each in parts]),
        aof_until=_aggregate(min, [each.aof_until for each in parts]),
        aof_bytes=_aggregate(sum, [each.aof_bytes for each in parts]),
        parts=parts,
        missing_slots=slots.convert_to_ranges(uncovered),
        copies=[each.id for each in copies],
        spread=max(each.at for each in parts) - min(each.at for each in parts),
    )


def _aggregate(combine: Callable[[list[int]], int], values: list[int | None]) -> int | None:
    """Return None if any snapshot lacks the value."""
    known = [value for value in values if value is not None]
    return combine(known) if len(known) == len(values) else None


def includes_slot_zero(ranges: Sequence[str]) -> bool:
    """Whether the hash slot ranges include slot 0. The shard that owns slot 0 runs the cluster-wide backup tasks."""
    return bool(ranges) and 0 in slots.expand_ranges(ranges)


def select_snapshots_for_shard_to_verify(backup: Backup, ranges: Iterable[str]) -> list[Backup]:
    """Return the snapshots of a Redis Cluster backup that one shard must test-restore. `ranges` are its hash slots.

    Each snapshot is assigned to the shard that now owns the snapshot's first slot, so that exactly one shard tests it.
    """
    own = set(slots.expand_ranges(ranges))
    return [part for part in backup.parts if slots.expand_ranges(part.slots)[0] in own]
