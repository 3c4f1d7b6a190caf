"""Combine the restic snapshots of all shards from one backup run into one Redis Cluster backup (a "set")."""

import typing

from ...redis.cluster import slots

SLOTS = "slots"
# restic separates tags with commas, so a tag cannot contain one.
_COMMA = "+"


def format_slot_ranges_as_restic_tag(ranges):
    """Join hash slot ranges, such as ["0-5460", "7000"], into the value of a restic tag."""
    return _COMMA.join(ranges)


def parse_slot_ranges_from_restic_tag(tagged):
    """Return the hash slot ranges recorded in the restic tags or the manifest of a shard's snapshot."""
    return [text for text in tagged[SLOTS].split(_COMMA) if text]


def format_cluster_backup_id(moment):
    """Format a cluster backup's Unix time as eight hex digits, so that it looks like a restic snapshot ID."""
    return f"{moment:08x}"


def merge_shard_snapshots(found):
    """Combine the per-shard snapshots of each Redis Cluster backup into one entry. Other snapshots are unchanged.

    The entry has `parts` (the snapshots to restore, each with its hash `slots`), `lacks` (the slots that no snapshot
    covers) and `copies` (the IDs of all its snapshots, including superseded ones).
    """
    sets: dict = {}
    for each in found:
        sets.setdefault(each.get("set", each["id"]), []).append(each)
    return [_build_cluster_backup_entry(parts) if "set" in parts[0] else parts[0] for parts in sets.values()]


def _build_cluster_backup_entry(copies):
    parts, uncovered = [], set(range(slots.COUNT))
    # A slot that migrated between two snapshots is complete in the later one.
    for each in sorted(copies, key=lambda copy: (copy["at"], copy["was"]), reverse=True):
        own = uncovered & set(slots.expand_ranges(parse_slot_ranges_from_restic_tag(each)))
        if own:
            uncovered -= own
            parts.append({**each, SLOTS: slots.convert_to_ranges(own)})
    name = format_cluster_backup_id(int(copies[0]["set"]))
    return {
        "id": name,
        "was": name,
        "at": min(each["at"] for each in parts),
        "spread": max(each["at"] for each in parts) - min(each["at"] for each in parts),
        "verified": min(each["verified"] for each in parts),
        "kept": parts[0]["kept"],
        "accepted": all(each["accepted"] for each in parts),
        "redis": max(each.get("redis", "") for each in parts),
        "host": f"{len(parts)} shards",
        **_aggregate_shard_statistics(parts),
        "parts": parts,
        "copies": [each["id"] for each in copies],
        "lacks": slots.convert_to_ranges(uncovered),
    }


def _aggregate_shard_statistics(parts):
    """Aggregate the key counts, sizes and AOF time ranges of a cluster backup's shard snapshots.

    A value that any snapshot lacks is omitted. The AOF range is the intersection of the snapshots' ranges.
    """
    aggregates: dict[str, typing.Any] = {
        "keys": sum,
        "bytes": sum,
        "rdb": max,
        "aof_since": max,
        "aof_until": min,
        "aof_bytes": sum,
    }
    return {
        name: aggregate(each[name] for each in parts)
        for name, aggregate in aggregates.items()
        if all(name in each for each in parts)
    }


def includes_slot_zero(ranges):
    """Whether the hash slot ranges include slot 0. The shard that owns slot 0 runs the cluster-wide backup tasks."""
    return bool(ranges) and 0 in slots.expand_ranges(ranges)


def select_snapshots_for_shard_to_verify(backup, ranges):
    """Return the snapshots of a Redis Cluster backup that one shard must test-restore. `ranges` are its hash slots.

    Each snapshot is assigned to the shard that now owns the snapshot's first slot, so that exactly one shard tests it.
    """
    own = set(slots.expand_ranges(ranges))
    return [part for part in backup.get("parts", []) if slots.expand_ranges(part[SLOTS])[0] in own]
