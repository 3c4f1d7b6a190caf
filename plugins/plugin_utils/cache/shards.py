"""Merge the scan results of several Redis Cluster shards into one."""

import collections

from ...module_utils.cache.inspect import key_stats
from ...module_utils.redis.cluster import slots


def select_scanned_hosts(reported):
    """From the hosts that ran a key scan, select one per Redis shard, so that the cache report counts no key twice.

    `reported` is {host: result of the cache_report module}. A deployment that is not a Redis Cluster is one shard.
    """
    found: dict = {}
    for host, each in reported.items():
        if each.get("scanned"):
            found.setdefault(each.get("shard", {}).get("primary"), host)
    return list(found.values())


def combine_key_scan_statistics(reported, hosts):
    """Combine the key scan statistics of all shards: sum the counts and take the longest durations.

    `reported` is {host: result of the cache_report module}, and `hosts` has one host per shard. The result contains the
    counts, the durations in seconds, and where and why the scan ran (`host`, `role`, `reason`).
    """
    first = reported[hosts[0]]
    if "shard" not in first:
        return {"host": hosts[0], "role": first["role"], "reason": first["reason"], **first["keyspace"]["scan"]}
    scans = [reported[host]["keyspace"]["scan"] for host in hosts]
    roles = {reported[host]["role"] for host in hosts}
    return {
        "host": ", ".join(hosts),
        "role": "primary" if "primary" in roles else "replica",
        "reason": _describe_scanned_shards(reported, hosts),
        **{name: sum(scan[name] for scan in scans) for name in ("keys", "pages", "rate")},
        **{name: max(scan[name] for scan in scans) for name in ("seconds", "server_seconds", "page_seconds")},
        "method": "commands" if any(scan["method"] == "commands" for scan in scans) else "script",
    }


def _describe_scanned_shards(reported, hosts):
    """Return a message that states which shards were scanned, or a warning if some cluster slots were missed."""
    missing = format_uncovered_slots(reported[host]["shard"]["slots"] for host in hosts)
    if missing:
        return (
            f"[CACHE_SLOTS_NOT_SCANNED] no instance that serves {missing} was scanned, so the report omits the keys in "
            "those slots"
        )
    return "one instance per shard"


def format_uncovered_slots(found):
    """Return the cluster slots that no shard reported, as a string, or "". `found` has each shard's slot ranges."""
    seen = slots.expand_ranges(text for texts in found for text in texts)
    missing = slots.convert_to_ranges(set(range(slots.COUNT)) - set(seen))
    return slots.format_ranges(missing) if missing else ""


def merge_database_statistics(found):
    """Merge the per-database key statistics of several shard scans into one entry per Redis database number."""
    merged: dict = {}
    for each in [database for one in found for database in one["databases"]]:
        merged[each["db"]] = _merge_two_database_statistics(merged[each["db"]], each) if each["db"] in merged else each
    return list(merged.values())


def _merge_two_database_statistics(one, other):
    families = {
        name: _merge_key_family_statistics(family, other["families"][name]) for name, family in one["families"].items()
    }
    patterns = _merge_key_pattern_statistics(one["unknown"]["patterns"] + other["unknown"]["patterns"])
    return {
        **_sum_fields(one, other, "keys", "bytes", "without_ttl"),
        "families": families,
        "unknown": {**_merge_key_stats(one["unknown"], other["unknown"]), "patterns": patterns},
    }


def _sum_fields(one, other, *names):
    return {**one, **{name: one[name] + other[name] for name in names}}


def _merge_key_stats(one, other):
    """Merge the statistics (counts, sizes, sample keys, largest keys) of the same group of keys from two shards."""
    samples = {
        violation: [*one["samples"].get(violation, []), *other["samples"].get(violation, [])][: key_stats.SAMPLES]
        for violation in {**one["samples"], **other["samples"]}
    }
    biggest = sorted(one["biggest"] + other["biggest"], key=lambda each: -each["bytes"])[: key_stats.BIGGEST]
    return {**_sum_fields(one, other, "keys", "bytes", "without_ttl"), "samples": samples, "biggest": biggest}


def _merge_key_family_statistics(one, other):
    return {
        **_merge_key_stats(one, other),
        **{name: one[name] + other[name] for name in ("over_ttl", "wrong_type")},
        "ttl_histogram": [sum(pair) for pair in zip(one["ttl_histogram"], other["ttl_histogram"])],
        "types": dict(collections.Counter(one["types"]) + collections.Counter(other["types"])),
    }


def _merge_key_pattern_statistics(both):
    found: dict = {}
    for each in both:
        name = each["pattern"]
        found[name] = _sum_fields(found[name], each, "keys", "bytes") if name in found else each
    return sorted(found.values(), key=lambda each: (-each["keys"], each["pattern"]))[: key_stats.SHAPES]
