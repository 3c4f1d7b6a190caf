"""Dashboard for individual Redis instances."""

from generator.dashboards.panels import (
    bad_above,
    bad_from,
    choice,
    dashboard,
    good_above,
    good_from,
    graph,
    row,
    stat,
    timeline,
)

OF = 'deployment=~"$deployment", instance=~"$instance"'
AT = f'job="redis", {OF}'


def instance():
    return dashboard(
        "cistern-instance",
        "Cistern: Redis instances",
        "Commands, memory, clients, persistence and replication of individual instances.",
        [
            row("Current status"),
            stat("Up", f"min(redis_up{{{AT}}})", steps=good_from(1), words={0: ("no", "red"), 1: ("yes", "green")}),
            stat("Uptime", f"min(redis_uptime_in_seconds{{{AT}}})", "s", bad_above(1e12, 1e13), decimals=0),
            stat(
                "Hit rate",
                f"min(instance:redis_hit_rate:ratio5m{{{OF}}})",
                "percentunit",
                good_above(0.5, 0.8),
                decimals=1,
            ),
            stat("Memory", f"max(redis_memory_used_bytes{{{AT}}})", "bytes"),
            stat("Memory usage", f"max(instance:redis_memory_usage:ratio{{{OF}}})", "percentunit", decimals=1),
            stat("Clients", f"sum(redis_connected_clients{{{AT}}})"),
            stat("Keys", f"max(sum by (instance) (redis_db_keys{{{AT}}}))"),
            stat(
                "Rejected connections",
                f"sum(increase(redis_rejected_connections_total{{{AT}}}[1h]))",
                steps=bad_from(1),
                decimals=0,
                about="Connections rejected in the last hour because maxclients was reached.",
            ),
            row("Commands"),
            graph("Commands", (f"instance:redis_commands:rate5m{{{OF}}}", "{{instance}}"), unit="ops"),
            graph(
                "By command",
                (f"topk(10, sum by (cmd) (rate(redis_commands_total{{{AT}}}[$__rate_interval])))", "{{cmd}}"),
                unit="ops",
                stack=True,
            ),
            graph(
                "Command latency",
                (f"instance:redis_latency:seconds5m{{{OF}}}", "{{instance}}"),
                unit="s",
                threshold="latency_seconds",
                about="Mean execution time in the server, excluding network and queueing time.",
            ),
            graph(
                "Server time by command",
                (
                    f"topk(10, sum by (cmd) (rate(redis_commands_duration_seconds_total{{{AT}}}[$__rate_interval])))",
                    "{{cmd}}",
                ),
                unit="percentunit",
                stack=True,
                about="Percentage of time spent on each command. At a total of 100%, the server is saturated.",
            ),
            graph(
                "Lookups",
                (f"rate(redis_keyspace_hits_total{{{AT}}}[$__rate_interval])", "{{instance}} hits"),
                (f"rate(redis_keyspace_misses_total{{{AT}}}[$__rate_interval])", "{{instance}} misses"),
                unit="ops",
            ),
            graph(
                "Slow commands",
                (f"clamp_min(delta(redis_slowlog_last_id{{{AT}}}[10m]), 0)", "{{instance}}"),
                threshold="slow_commands",
                about="New slow log entries in 10 minutes.",
            ),
            row("Memory and keys"),
            graph(
                "Memory",
                (f"redis_memory_used_bytes{{{AT}}}", "{{instance}} used"),
                (f"redis_memory_used_rss_bytes{{{AT}}}", "{{instance}} RSS"),
                (f"redis_memory_max_bytes{{{AT}}} > 0", "{{instance}} maxmemory"),
                unit="bytes",
            ),
            graph(
                "Expired and evicted keys",
                (f"rate(redis_expired_keys_total{{{AT}}}[$__rate_interval])", "{{instance}} expired"),
                (f"instance:redis_evictions:rate5m{{{OF}}}", "{{instance}} evicted"),
                unit="ops",
                about="Keys expire when their TTL ends, and are evicted when maxmemory is reached.",
            ),
            graph(
                "Keys",
                (f"sum by (instance) (redis_db_keys{{{AT}}})", "{{instance}}"),
                (f"sum by (instance) (redis_db_keys_expiring{{{AT}}})", "{{instance}} with a TTL"),
            ),
            row("Clients and network"),
            graph(
                "Connections (% of maxclients)",
                (f"instance:redis_connections_usage:ratio{{{OF}}}", "{{instance}}"),
                unit="percentunit",
                threshold="connections_ratio",
            ),
            graph(
                "Clients",
                (f"redis_connected_clients{{{AT}}}", "{{instance}}"),
                (f"redis_blocked_clients{{{AT}}}", "{{instance}} blocked"),
            ),
            graph(
                "Network",
                (f"rate(redis_net_input_bytes_total{{{AT}}}[$__rate_interval])", "{{instance}} in"),
                (f"rate(redis_net_output_bytes_total{{{AT}}}[$__rate_interval])", "{{instance}} out"),
                unit="Bps",
            ),
            row("Replication and disk"),
            timeline(
                "Role",
                f"instance:redis_primary:bool{{{OF}}}",
                "{{instance}}",
                {0: ("replica", "semi-dark-blue"), 1: ("primary", "semi-dark-green")},
                width=8,
            ),
            graph(
                "Replication lag",
                (f"replica:redis_lag:bytes{{{OF}}}", "{{slave_ip}}:{{slave_port}}"),
                unit="bytes",
                threshold="replica_lag_bytes",
                about="Reported by the primary. Select the primary or all instances.",
            ),
            graph(
                "Snapshot age",
                (f"time() - redis_rdb_last_save_timestamp_seconds{{{AT}}}", "{{instance}}"),
                unit="s",
                threshold="snapshot_age_seconds",
            ),
            graph("Unsaved changes", (f"redis_rdb_changes_since_last_save{{{AT}}}", "{{instance}}")),
            graph(
                "CPU",
                (
                    f"rate(redis_cpu_sys_seconds_total{{{AT}}}[$__rate_interval])"
                    f" + rate(redis_cpu_user_seconds_total{{{AT}}}[$__rate_interval])",
                    "{{instance}}",
                ),
                unit="percentunit",
                about="Percentage of one core. Redis runs commands on a single core.",
            ),
            graph(
                "Last fork",
                (f"redis_latest_fork_seconds{{{AT}}}", "{{instance}}"),
                unit="s",
                about="How long the last fork for a snapshot or AOF rewrite blocked the server.",
            ),
        ],
        [
            choice("deployment", 'label_values(redis_up{job="redis"}, deployment)'),
            choice("instance", 'label_values(redis_up{job="redis", deployment=~"$deployment"}, instance)'),
        ],
    )
