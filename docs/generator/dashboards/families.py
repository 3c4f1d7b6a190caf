"""Dashboard for the key families of a cache."""

from generator.dashboards.panels import bad_above, bars, choice, dashboard, graph, row, stat, table

OF = 'deployment=~"$deployment"'
IN = f'{OF}, family=~"$family"'
EACH = "{{family}}"
OF_SHARDS = "sum by (deployment, family) (max by (deployment, shard, family) ({}))"


def families():
    return dashboard(
        "cistern-families",
        "Cistern: key families",
        "Keys, memory and TTLs by key family from the periodic scan, with hit rate and evictions.",
        [
            row("Current status"),
            stat("Keys", f"sum(max by (deployment, shard) (cistern_cache_scan_keys{{{OF}}}))", width=4),
            stat("Memory in families", f"sum(family:cache_bytes:max{{{IN}}})", "bytes", width=4),
            stat(
                "Keys without a family",
                f"max(deployment:cache_keys_unknown:ratio{{{OF}}})",
                "percentunit",
                bad_above(0.005, 0.01),
                width=4,
                decimals=2,
            ),
            stat(
                "Last scan",
                f"max(deployment:cache_scan_age:seconds{{{OF}}})",
                "s",
                bad_above(5400, 10800),
                "Time since the last key scan.",
                4,
            ),
            stat("Scan duration", f"max(cistern_cache_scan_duration_seconds{{{OF}}})", "s", width=4),
            stat("Hit rate", f"min(deployment:redis_hit_rate:ratio5m{{{OF}}})", "percentunit", width=4, decimals=1),
            bars("Keys", f"sum by (family) (family:cache_keys:max{{{IN}}})", EACH),
            bars("Memory", f"sum by (family) (family:cache_bytes:max{{{IN}}})", EACH, "bytes"),
            bars("Memory (% of total)", f"max by (family) (family:cache_bytes:ratio{{{IN}}})", EACH, "percentunit"),
            row("Over time"),
            graph("Keys", (f"sum by (family) (family:cache_keys:max{{{IN}}})", EACH), stack=True, width=12),
            graph(
                "Memory",
                (f"sum by (family) (family:cache_bytes:max{{{IN}}})", EACH),
                unit="bytes",
                stack=True,
                width=12,
            ),
            row("TTLs"),
            graph(
                "Keys without a TTL",
                (f"max by (family) (family:cache_keys_without_ttl:ratio{{{IN}}})", EACH),
                unit="percentunit",
                threshold="cache_without_ttl_ratio",
                width=12,
                about="Percentage of the family's keys that never expire.",
            ),
            graph(
                "Keys with a TTL above the policy",
                (f"max by (family) (family:cache_keys_over_ttl:ratio{{{IN}}})", EACH),
                unit="percentunit",
                threshold="cache_over_ttl_ratio",
                width=12,
            ),
            table(
                "Families",
                [
                    ("keys", f"max by (deployment, family) (family:cache_keys:max{{{IN}}})", "short"),
                    ("bytes", f"max by (deployment, family) (family:cache_bytes:max{{{IN}}})", "bytes"),
                    ("share", f"max by (deployment, family) (family:cache_bytes:ratio{{{IN}}})", "percentunit"),
                    (
                        "bytes per key",
                        f"max by (deployment, family) (family:cache_bytes:max{{{IN}}})"
                        f" / (max by (deployment, family) (family:cache_keys:max{{{IN}}}) > 0)",
                        "bytes",
                    ),
                    ("policy TTL", f"max by (deployment, family) (cistern:cache_family_ttl_seconds{{{IN}}})", "s"),
                    ("no TTL", OF_SHARDS.format(f"cistern_cache_family_keys_without_ttl{{{IN}}}"), "short"),
                    ("TTL too long", OF_SHARDS.format(f"cistern_cache_family_keys_over_ttl{{{IN}}}"), "short"),
                ],
                "family",
            ),
            row("Cache efficiency"),
            graph(
                "Hit rate",
                (f"deployment:redis_hit_rate:ratio5m{{{OF}}}", "{{deployment}}"),
                unit="percentunit",
                most=1,
                threshold="hit_rate",
            ),
            graph("Evictions", (f"deployment:redis_evictions:rate5m{{{OF}}}", "{{deployment}}"), unit="ops"),
            graph(
                "Memory (% of maxmemory)",
                (f"deployment:redis_memory_usage:ratio{{{OF}}}", "{{deployment}}"),
                unit="percentunit",
                threshold="memory_ratio",
            ),
        ],
        [
            choice("deployment", "label_values(cistern:cache_family_ttl_seconds, deployment)"),
            choice("family", 'label_values(cistern:cache_family_ttl_seconds{deployment=~"$deployment"}, family)'),
        ],
    )
