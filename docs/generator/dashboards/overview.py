"""Dashboard with the health of all deployments."""

from generator.dashboards.panels import (
    build_dashboard,
    build_graph,
    build_row,
    build_stat,
    build_table,
    build_timeline,
    build_variable,
    color_green_above,
    color_red_above,
    color_red_from,
)

OF = 'deployment=~"$deployment"'


def build_overview_dashboard():
    return build_dashboard(
        "cistern-overview",
        "Cistern: overview",
        "All deployments: alerts, hit rate, memory, latency, replication and machines.",
        [
            build_row("Current status"),
            build_stat(
                "Alerts",
                'sum(ALERTS{alertstate="firing", severity=~"critical|warning"}) or vector(0)',
                steps=color_red_from(1),
            ),
            build_stat("Instances down", 'count(redis_up{job="redis"} == 0) or vector(0)', steps=color_red_from(1)),
            build_stat("Machines down", 'count(up{job="node"} == 0) or vector(0)', steps=color_red_from(1)),
            build_stat(
                "Deployments without primary",
                "count(deployment:redis_primaries:count == 0) or vector(0)",
                steps=color_red_from(1),
            ),
            build_stat(
                "Lowest hit rate",
                f"min(deployment:redis_hit_rate:ratio5m{{{OF}}})",
                "percentunit",
                color_green_above(0.5, 0.8),
                decimals=1,
            ),
            build_stat(
                "Highest memory usage", f"max(deployment:redis_memory_usage:ratio{{{OF}}})", "percentunit", decimals=1
            ),
            build_stat("Commands", f"sum(deployment:redis_commands:rate5m{{{OF}}})", "ops"),
            build_stat(
                "Keys",
                f'sum(redis_db_keys{{job="redis", {OF}}}'
                " and on (deployment, instance) instance:redis_primary:bool == 1)",
            ),
            build_table(
                "Firing alerts",
                [("fires", 'ALERTS{alertstate="firing", severity!="none"}', "short")],
                "severity",
                about="Each alert has a runbook in docs/alerts/.",
                hidden=("alertstate", "Value"),
            ),
            build_row("Deployments"),
            build_graph(
                "Hit rate",
                (f"deployment:redis_hit_rate:ratio5m{{{OF}}}", "{{deployment}}"),
                unit="percentunit",
                most=1,
                threshold="hit_rate",
                about="Percentage of lookups that are hits, across all instances of the deployment.",
            ),
            build_graph(
                "Memory (% of maxmemory)",
                (f"deployment:redis_memory_usage:ratio{{{OF}}}", "{{deployment}}"),
                unit="percentunit",
                threshold="memory_ratio",
                about="The fullest instance. Deployments without maxmemory are not shown.",
            ),
            build_graph(
                "Command latency",
                (f"deployment:redis_latency:seconds5m{{{OF}}}", "{{deployment}}"),
                unit="s",
                threshold="latency_seconds",
                about="Mean execution time in the server, excluding network and queueing time.",
            ),
            build_graph("Commands", (f"deployment:redis_commands:rate5m{{{OF}}}", "{{deployment}}"), unit="ops"),
            build_graph("Evictions", (f"deployment:redis_evictions:rate5m{{{OF}}}", "{{deployment}}"), unit="ops"),
            build_graph("Connections", (f"deployment:redis_connections:sum{{{OF}}}", "{{deployment}}")),
            build_row("Replication and Sentinels"),
            build_timeline(
                "Replication roles",
                f"instance:redis_primary:bool{{{OF}}}",
                "{{deployment}} {{instance}}",
                {0: ("replica", "semi-dark-blue"), 1: ("primary", "semi-dark-green")},
            ),
            build_graph(
                "Replicas",
                (f"deployment:redis_replicas:count{{{OF}}}", "{{deployment}}"),
                (f"cistern:redis_replicas{{{OF}}}", "{{deployment}} expected"),
                width=6,
            ),
            build_graph(
                "Sentinels",
                (f"deployment:redis_sentinels:min{{{OF}}}", "{{deployment}}"),
                (f"cistern:redis_sentinels{{{OF}}}", "{{deployment}} expected"),
                width=6,
                about="The lowest number of Sentinels that any Sentinel can reach, including itself.",
            ),
            build_row("Redis Cluster"),
            build_graph(
                "Slots served",
                (f"deployment:redis_slots_served:min{{{OF}}}", "{{deployment}}"),
                width=8,
                most=16384,
                about="Out of 16384. Keys in unserved slots are unavailable.",
            ),
            build_timeline(
                "Cluster state",
                f'redis_cluster_state{{job="redis", {OF}}}',
                "{{deployment}} {{instance}}",
                {0: ("fail", "red"), 1: ("ok", "green")},
                width=8,
            ),
            build_graph(
                "Nodes",
                (f"deployment:redis_nodes_known:max{{{OF}}}", "{{deployment}}"),
                (f"cistern:redis_nodes{{{OF}}}", "{{deployment}} expected"),
                width=8,
                about="A count above the expected value means that an unknown node has joined.",
            ),
            build_row("Machines"),
            build_graph(
                "CPU usage", ("instance:node_cpu_busy:ratio5m", "{{instance}}"), unit="percentunit", most=1, width=6
            ),
            build_graph(
                "Available memory",
                ("instance:node_memory_available:ratio", "{{instance}}"),
                unit="percentunit",
                most=1,
                width=6,
                threshold="memory_available_ratio",
            ),
            build_graph(
                "Free disk space",
                ("device:node_disk_free:ratio", "{{instance}} {{device}}"),
                unit="percentunit",
                most=1,
                width=6,
                threshold="disk_free_ratio",
            ),
            build_graph(
                "Clock offset",
                ('abs(node_timex_offset_seconds{job="node"})', "{{instance}}"),
                unit="s",
                width=6,
                threshold="clock_offset_seconds",
            ),
            build_row("Monitoring"),
            build_timeline(
                "Targets",
                "min by (job, instance) (up)",
                "{{job}} {{instance}}",
                {0: ("down", "red"), 1: ("up", "green")},
            ),
            build_graph("Scrape duration", ("max by (job) (scrape_duration_seconds)", "{{job}}"), unit="s", width=6),
            build_stat(
                "Alertmanagers",
                "min(prometheus_notifications_alertmanagers_discovered)",
                steps=color_green_above(0.5, 1),
            ),
            build_stat("Series", "sum(prometheus_tsdb_head_series)", steps=color_red_above(1000000, 3000000)),
        ],
        [build_variable("deployment", 'label_values(redis_up{job="redis"}, deployment)')],
    )
