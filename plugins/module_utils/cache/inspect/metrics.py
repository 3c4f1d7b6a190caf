"""Format the results of a cache key scan for node_exporter's textfile collector. Does no I/O."""

from ...host import textfile

OF_FAMILY = {
    "keys": ("cistern_cache_family_keys", "Number of keys in the family."),
    "bytes": ("cistern_cache_family_bytes", "Memory used by the family's keys and values."),
    "without_ttl": ("cistern_cache_family_keys_without_ttl", "Number of the family's keys that have no TTL."),
    "over_ttl": ("cistern_cache_family_keys_over_ttl", "Number of the family's keys whose TTL exceeds the policy."),
}


def format_metrics(found, policy, now, shard=""):
    """Return the results of a cache key scan in the Prometheus text format, summed over all databases.

    `found` is the result of survey.scan_databases(), and `now` is a Unix time. In Redis Cluster, `shard` labels the
    metrics, which can be summed over the shards.
    """
    labels = {"deployment": policy["deployment"], **({"shard": shard} if shard else {})}
    samples = []
    for field, (metric, about) in OF_FAMILY.items():
        for name in policy["families"]:
            value = sum(database["families"][name][field] for database in found["databases"])
            samples.append((metric, about, {**labels, "family": name}, value))
    scan = found["scan"]
    unknown = sum(database["unknown"]["keys"] for database in found["databases"])
    for metric, about, value in (
        ("cistern_cache_unknown_keys", "Number of keys that match no family.", unknown),
        ("cistern_cache_scan_keys", "Number of keys found by the last scan.", scan["keys"]),
        ("cistern_cache_scan_duration_seconds", "Duration of the last scan.", scan["seconds"]),
        ("cistern_cache_scan_timestamp_seconds", "Unix time at which the last scan finished.", int(now)),
    ):
        samples.append((metric, about, labels, value))
    return textfile.format_gauges(samples)
