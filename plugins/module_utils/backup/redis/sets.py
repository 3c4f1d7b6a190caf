"""Backups of a cluster: the copies of its shards that were taken at one moment are one backup. Pure."""

import typing

from ...redis.cluster import slots as redis_slots

SLOTS = "slots"
# Tags have commas between them.
_COMMA = "+"


def tag(ranges):
    """Return slots, such as ["0-5460", "7000"], as the value of a tag."""
    return _COMMA.join(ranges)


def ranges_of(tagged):
    """Return the slots of a copy, whose tags or manifest these are."""
    return [text for text in tagged[SLOTS].split(_COMMA) if text]


def name_of(moment):
    """Return what an operator calls the copies of a moment: it looks like the id of a snapshot."""
    return f"{moment:08x}"


def merged(found):
    """Return backups, as listing tells of them, with the copies of each set as one.

    Such a one has `parts`, each with the `slots` that are restored from it, and `lacks`, the slots that none has. Its
    `copies` are the ids of all, those included that later ones have replaced.
    """
    sets: dict = {}
    for each in found:
        sets.setdefault(each.get("set", each["id"]), []).append(each)
    return [_one(parts) if "set" in parts[0] else parts[0] for parts in sets.values()]


def _one(copies):
    parts, free = [], set(range(redis_slots.COUNT))
    # a slot that went from one to another between two copies is whole in the later one
    for each in sorted(copies, key=lambda copy: (copy["at"], copy["was"]), reverse=True):
        own = free & set(redis_slots.expanded(ranges_of(each)))
        if own:
            free -= own
            parts.append({**each, SLOTS: redis_slots.ranges(own)})
    name = name_of(int(copies[0]["set"]))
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
        **_numbers(parts),
        "parts": parts,
        "copies": [each["id"] for each in copies],
        "lacks": redis_slots.ranges(free),
    }


def _numbers(parts):
    """Return what is known of all of them; a moment is in a set only where each copy reaches it."""
    ways: dict[str, typing.Any] = {
        "keys": sum,
        "bytes": sum,
        "rdb": max,
        "aof_since": max,
        "aof_until": min,
        "aof_bytes": sum,
    }
    return {
        name: way(each[name] for each in parts) for name, way in ways.items() if all(name in each for each in parts)
    }


def serves_first(ranges):
    """Whether a shard has the first slot: of all of them one has it, which does what is done once for the set."""
    return bool(ranges) and 0 in redis_slots.expanded(ranges)


def parts_of(backup, ranges):
    """Return the copies of a backup that the shard with these slots looks after; each copy has one that does."""
    own = set(redis_slots.expanded(ranges))
    return [part for part in backup.get("parts", []) if redis_slots.expanded(part[SLOTS])[0] in own]
