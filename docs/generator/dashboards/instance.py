"""Dashboard for individual Redis instances."""

from generator.dashboards.panels import (
    build_dashboard,
    build_graph,
    build_row,
    build_stat,
    build_timeline,
    build_variable,
    color_green_above,
    color_green_from,
    color_red_above,
    color_red_from,
)

OF = 'deployment=~"$deployment", instance=~"$instance"'
AT = f'job="redis", {OF}'


def build_instance_dashboard():
    return build_dashboard(
        "cistern-instance",
        "Cistern: Redis instances",
        "Commands, memory, clients, persistence and replication of individual instances.",
        [
            build_row("Current status"),
            build_stat(
                "Up", f"min(redis_up{{{AT}}})", steps=color_green_from(1), words={0: ("no", "red"), 1: ("yes", "green")}
            ),
            build_stat("Uptime", f"min(redis_uptime_in_seconds{{{AT}}})", "s", color_red_above(1e12, 1e13), decimals=0),
            build_stat(
                "Hit rate",
                f"min(instance:redis_hit_rate:ratio5m{{{OF}}})",
                "percentunit",
                color_green_above(0.5, 0.8),
                decimals=1,
            ),
            build_stat("Memory", f"max(redis_memory_used_bytes{{{AT}}})", "bytes"),
            build_stat("Memory usage", f"max(instance:redis_memory_usage:ratio{{{OF}}})", "percentunit", decimals=1),
            build_stat("Clients", f"sum(redis_connected_clients{{{AT}}})"),
            build_stat("Keys", f"max(sum by (instance) (redis_db_keys{{{AT}}}))"),
            build_stat(
                "Rejected connections",
                f"sum(increase(redis_rejected_connections_total{{{AT}}}[1h]))",
                steps=color_red_from(1),
                decimals=0,
                about="Connections rejected in the last hour because maxclients was reached.",
            ),
            build_row("Commands"),
            build_graph("Commands", (f"instance:redis_commands:rate5m{{{OF}}}", "{{instance}}"), unit="ops"),
            build_graph(
                "By command",
                (f"topk(10, sum by (cmd) (rate(redis_commands_total{{{AT}}}[$__rate_interval])))", "{{cmd}}"),
                unit="ops",
                stack=True,
            ),
            build_graph(
                "Command latency",
                (f"instance:redis_latency:seconds5m{{{OF}}}", "{{instance}}"),
                unit="s",
                threshold="latency_seconds",
                about="Mean execution time in the server, excluding network and queueing time.",
            ),
            build_graph(
                "Server time by command",
                (
                    f"topk(10, sum by (cmd) (rate(redis_commands_duration_seconds_total{{{AT}}}[$__rate_interval])))",
                    "{{cmd}}",
                ),
                unit="percentunit",
                stack=True,
                about="Percentage of time spent on each command. At a total of 100%, the server is saturated.",
            ),
            build_graph(
                "Lookups",
                (f"rate(redis_keyspace_hits_total{{{AT}}}[$__rate_interval])", "{{instance}} hits"),
                (f"rate(redis_keyspace_misses_total{{{AT}}}[$__rate_interval])", "{{instance}} misses"),
                unit="ops",
            ),
            build_graph(
                "Slow commands",
                (f"clamp_min(delta(redis_slowlog_last_id{{{AT}}}[10m]), 0)", "{{instance}}"),
                threshold="slow_commands",
                about="New slow log entries in 10 minutes.",
            ),
            build_row("Memory and keys"),
            build_graph(
                "Memory",
                (f"redis_memory_used_bytes{{{AT}}}", "{{instance}} used"),
                (f"redis_memory_used_rss_bytes{{{AT}}}", "{{instance}} RSS"),
                (f"redis_memory_max_bytes{{{AT}}} > 0", "{{instance}} maxmemory"),
                unit="bytes",
            ),
            build_graph(
                "Expired and evicted keys",
                (f"rate(redis_expired_keys_total{{{AT}}}[$__rate_interval])", "{{instance}} expired"),
                (f"instance:redis_evictions:rate5m{{{OF}}}", "{{instance}} evicted"),
                unit="ops",
                about="Keys expire when their TTL ends, and are evicted when maxmemory is reached.",
            ),
            build_graph(
                "Keys",
                (f"sum by (instance) (redis_db_keys{{{AT}}})", "{{instance}}"),
                (f"sum by (instance) (redis_db_keys_expiring{{{AT}}})", "{{instance}} with a TTL"),
            ),
            build_row("Clients and network"),
            build_graph(
                "Connections (% of maxclients)",
                (f"instance:redis_connections_usage:ratio{{{OF}}}", "{{instance}}"),
                unit="percentunit",
                threshold="connections_ratio",
            ),
            build_graph(
                "Clients",
                (f"redis_connected_clients{{{AT}}}", "{{instance}}"),
                (f"redis_blocked_clients{{{AT}}}", "{{instance}} blocked"),
            ),
            build_graph(
                "Network",
                (f"rate(redis_net_input_bytes_total{{{AT}}}[$__rate_interval])", "{{instance}} in"),
                (f"rate(redis_net_output_bytes_total{{{AT}}}[$__rate_interval])", "{{instance}} out"),
                unit="Bps",
            ),
            build_row("Replication and disk"),
            build_timeline(
                "Role",
                f"instance:redis_primary:bool{{{OF}}}",
                "{{instance}}",
                {0: ("replica", "semi-dark-blue"), 1: ("primary", "semi-dark-green")},
                width=8,
            ),
            build_graph(
                "Replication lag",
                (f"replica:redis_lag:bytes{{{OF}}}", "{{slave_ip}}:{{slave_port}}"),
                unit="bytes",
                threshold="replica_lag_bytes",
                about="Reported by the primary. Select the primary or all instances.",
            ),
            build_graph(
                "Snapshot age",
                (f"time() - redis_rdb_last_save_timestamp_seconds{{{AT}}}", "{{instance}}"),
                unit="s",
                threshold="snapshot_age_seconds",
            ),
            build_graph("Unsaved changes", (f"redis_rdb_changes_since_last_save{{{AT}}}", "{{instance}}")),
            build_graph(
                "CPU",
                (
                    f"rate(redis_cpu_sys_seconds_total{{{AT}}}[$__rate_interval])"
                    f" + rate(redis_cpu_user_seconds_total{{{AT}}}[$__rate_interval])",
                    "{{instance}}",
                ),
                unit="percentunit",
                about="Percentage of one core. Redis runs commands on a single core.",
            ),
            build_graph(
                "Last fork",
                (f"redis_latest_fork_seconds{{{AT}}}", "{{instance}}"),
                unit="s",
                about="How long the last fork for a snapshot or AOF rewrite blocked the server.",
            ),
        ],
        [
            build_variable("deployment", 'label_values(redis_up{job="redis"}, deployment)'),
            build_variable("instance", 'label_values(redis_up{job="redis", deployment=~"$deployment"}, instance)'),
        ],
    )
