"""Dashboard for the key families of a cache."""

from generator.dashboards.panels import (
    build_bar_gauge,
    build_dashboard,
    build_graph,
    build_row,
    build_stat,
    build_table,
    build_variable,
    color_red_above,
)

OF = 'deployment=~"$deployment"'
IN = f'{OF}, family=~"$family"'
EACH = "{{family}}"
OF_SHARDS = "sum by (deployment, family) (max by (deployment, shard, family) ({}))"


def build_families_dashboard():
    return build_dashboard(
        "cistern-families",
        "Cistern: key families",
        "Keys, memory and TTLs by key family from the periodic scan, with hit rate and evictions.",
        [
            build_row("Current status"),
            build_stat("Keys", f"sum(max by (deployment, shard) (cistern_cache_scan_keys{{{OF}}}))", width=4),
            build_stat("Memory in families", f"sum(family:cache_bytes:max{{{IN}}})", "bytes", width=4),
            build_stat(
                "Keys without a family",
                f"max(deployment:cache_keys_unknown:ratio{{{OF}}})",
                "percentunit",
                color_red_above(0.005, 0.01),
                width=4,
                decimals=2,
            ),
            build_stat(
                "Last scan",
                f"max(deployment:cache_scan_age:seconds{{{OF}}})",
                "s",
                color_red_above(5400, 10800),
                "Time since the last key scan.",
                4,
            ),
            build_stat("Scan duration", f"max(cistern_cache_scan_duration_seconds{{{OF}}})", "s", width=4),
            build_stat(
                "Hit rate", f"min(deployment:redis_hit_rate:ratio5m{{{OF}}})", "percentunit", width=4, decimals=1
            ),
            build_bar_gauge("Keys", f"sum by (family) (family:cache_keys:max{{{IN}}})", EACH),
            build_bar_gauge("Memory", f"sum by (family) (family:cache_bytes:max{{{IN}}})", EACH, "bytes"),
            build_bar_gauge(
                "Memory (% of total)", f"max by (family) (family:cache_bytes:ratio{{{IN}}})", EACH, "percentunit"
            ),
            build_row("Over time"),
            build_graph("Keys", (f"sum by (family) (family:cache_keys:max{{{IN}}})", EACH), stack=True, width=12),
            build_graph(
                "Memory",
                (f"sum by (family) (family:cache_bytes:max{{{IN}}})", EACH),
                unit="bytes",
                stack=True,
                width=12,
            ),
            build_row("TTLs"),
            build_graph(
                "Keys without a TTL",
                (f"max by (family) (family:cache_keys_without_ttl:ratio{{{IN}}})", EACH),
                unit="percentunit",
                threshold="cache_without_ttl_ratio",
                width=12,
                about="Percentage of the family's keys that never expire.",
            ),
            build_graph(
                "Keys with a TTL above the policy",
                (f"max by (family) (family:cache_keys_over_ttl:ratio{{{IN}}})", EACH),
                unit="percentunit",
                threshold="cache_over_ttl_ratio",
                width=12,
            ),
            build_table(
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
            build_row("Cache efficiency"),
            build_graph(
                "Hit rate",
                (f"deployment:redis_hit_rate:ratio5m{{{OF}}}", "{{deployment}}"),
                unit="percentunit",
                most=1,
                threshold="hit_rate",
            ),
            build_graph("Evictions", (f"deployment:redis_evictions:rate5m{{{OF}}}", "{{deployment}}"), unit="ops"),
            build_graph(
                "Memory (% of maxmemory)",
                (f"deployment:redis_memory_usage:ratio{{{OF}}}", "{{deployment}}"),
                unit="percentunit",
                threshold="memory_ratio",
            ),
        ],
        [
            build_variable("deployment", "label_values(cistern:cache_family_ttl_seconds, deployment)"),
            build_variable(
                "family", 'label_values(cistern:cache_family_ttl_seconds{deployment=~"$deployment"}, family)'
            ),
        ],
    )
