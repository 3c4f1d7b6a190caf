"""What several shards of a cluster told, put together as if one server had all the keys. Pure."""

import collections

from ansible_collections.cistern.core.plugins.module_utils.cache.inspect import key_stats
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots


def one_of_each(reported):
    """Return the hosts whose keys count, of {host: what it told}: of each shard the first that was walked.

    Two of them are walked where they cannot ask each other. Without a cluster all hosts have the same keys.
    """
    found: dict = {}
    for host, each in reported.items():
        if each.get("walked"):
            found.setdefault(each.get("shard", {}).get("primary"), host)
    return list(found.values())


def scan_summary(reported, hosts):
    """Return {host, role, why} of a walk and how it went; of several, as one that took as long as the longest."""
    first = reported[hosts[0]]
    if "shard" not in first:
        return {"host": hosts[0], "role": first["role"], "why": first["why"], **first["found"]["walk"]}
    walks = [reported[host]["found"]["walk"] for host in hosts]
    roles = {reported[host]["role"] for host in hosts}
    return {
        "host": ", ".join(hosts),
        "role": "primary" if "primary" in roles else "replica",
        "why": _describe_coverage(reported, hosts),
        **{name: sum(walk[name] for walk in walks) for name in ("keys", "pages", "rate")},
        **{name: max(walk[name] for walk in walks) for name in ("seconds", "server_seconds", "page_seconds")},
        "by": "commands" if any(walk["by"] == "commands" for walk in walks) else "script",
    }


def _describe_coverage(reported, hosts):
    """Describe which shards were scanned; the result is a warning if some slots were not."""
    missing = slots_without(reported[host]["shard"]["slots"] for host in hosts)
    if missing:
        return f"[CACHE_SLOTS_NOT_SCANNED] one of each shard, and nobody for {missing}, whose keys are missing here"
    return "one of each shard"


def slots_without(found):
    """Return the slots that are in none of several lists, as an operator reads them; '' where all are there."""
    seen = redis_slots.expanded(text for texts in found for text in texts)
    missing = redis_slots.ranges(set(range(redis_slots.COUNT)) - set(seen))
    return redis_slots.shown(missing) if missing else ""


def databases(found):
    """Return the databases of several walks as those of one."""
    merged: dict = {}
    for each in [database for one in found for database in one["databases"]]:
        merged[each["db"]] = _database(merged[each["db"]], each) if each["db"] in merged else each
    return list(merged.values())


def _database(one, other):
    families = {name: _family(family, other["families"][name]) for name, family in one["families"].items()}
    patterns = _patterns(one["unknown"]["patterns"] + other["unknown"]["patterns"])
    return {
        **_sums(one, other, "keys", "bytes", "without_ttl"),
        "families": families,
        "unknown": {**_keys(one["unknown"], other["unknown"]), "patterns": patterns},
    }


def _sums(one, other, *names):
    return {**one, **{name: one[name] + other[name] for name in names}}


def _keys(one, other):
    """Return what is told of keys whether they are of a family or not."""
    samples = {
        what: [*one["samples"].get(what, []), *other["samples"].get(what, [])][: key_stats.SAMPLES]
        for what in {**one["samples"], **other["samples"]}
    }
    biggest = sorted(one["biggest"] + other["biggest"], key=lambda each: -each["bytes"])[: key_stats.BIGGEST]
    return {**_sums(one, other, "keys", "bytes", "without_ttl"), "samples": samples, "biggest": biggest}


def _family(one, other):
    return {
        **_keys(one, other),
        **{name: one[name] + other[name] for name in ("over_ttl", "wrong_type")},
        "tenths": [sum(pair) for pair in zip(one["tenths"], other["tenths"])],
        "types": dict(collections.Counter(one["types"]) + collections.Counter(other["types"])),
    }


def _patterns(both):
    found: dict = {}
    for each in both:
        name = each["pattern"]
        found[name] = _sums(found[name], each, "keys", "bytes") if name in found else each
    return sorted(found.values(), key=lambda each: (-each["keys"], each["pattern"]))[: key_stats.SHAPES]
