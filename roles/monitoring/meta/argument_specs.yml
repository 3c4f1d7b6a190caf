---
# `make docs` generates docs/reference/monitoring.md from this file.
argument_specs:
  main:
    short_description: Prometheus, Alertmanager and exporters for Redis and Citus
    description:
      - Installs Prometheus and Alertmanager on the hosts in the group C(monitoring), and the required exporters on every machine.
        All packages come from the distribution.
      - The scrape targets are derived from the inventory. If the group has several hosts, each monitors all targets independently.
    options:
      cistern_monitoring:
        description:
          - V(true) enables monitoring. Set it for all hosts, because the Redis and Citus roles create the exporters' users.
          - If it is V(false) or not set, the group C(monitoring) is ignored, those users are deleted, and
            a run refuses to change a machine that has Cistern's exporters.
          - B(On change:) live. Switching it off needs C(cistern.core.monitoring_remove) first, and so does removing the last Prometheus
            from the inventory.
        type: bool
      monitoring_address:
        description:
          - Address on which the machine's exporters listen and at which Prometheus scrapes them. The controller resolves a DNS name.
          - If empty, the first of O(cistern.core.redis#role:provision:redis_address), C(citus_address) and C(ansible_host) that is set.
          - B(On change:) live. The exporters restart.
        type: str
        default: ''
      monitoring_node_exporter_port:
        description:
          - Port of the node exporter.
          - B(On change:) live. The exporter restarts.
        type: int
        default: 9100
      monitoring_redis_exporter_port:
        description:
          - Port of the Redis exporter, which covers all Redis instances and the Sentinel on the machine.
          - B(On change:) live. The exporter restarts.
        type: int
        default: 9121
      monitoring_postgresql_exporter_port:
        description:
          - Port of the PostgreSQL exporter.
          - B(On change:) live. The exporter restarts.
        type: int
        default: 9187
      monitoring_manage_node_exporter:
        description:
          - Set V(false) on a machine that has your own node exporter. Cistern then neither configures it nor filters its port.
          - It is still scraped on O(monitoring_node_exporter_port), and must serve the files in C(/var/lib/prometheus/node-exporter).
          - B(On change:) live. V(false) stops a node exporter that Cistern has set up, so start your own afterwards. V(true) needs the
            host's name in C(cistern_confirm) if it would replace your configuration.
        type: bool
        default: true
      monitoring_external_addresses:
        description:
          - IP addresses or networks from which your existing Prometheus connects. They may reach all scrape targets.
          - Set it for all hosts. The group C(monitoring) is then optional.
          - B(On change:) live. The exporters restart. Without the group C(monitoring), deleting it needs C(cistern.core.monitoring_remove)
            first.
        type: list
        elements: str
        default: []
      monitoring_external_dir:
        description:
          - Directory on the controller for the scrape targets, alert rules and dashboards. Required with O(monitoring_external_addresses).
          - Cistern writes only to its subdirectory C(cistern-<monitoring_environment>). A relative path starts at the working directory.
          - B(On change:) live. Cistern keeps no record of the previous directory, so delete that yourself.
        type: str
        default: ''
      monitoring_scrape_sentinels:
        description:
          - Whether to scrape the host's Sentinel. Before Redis 6.2, as on Ubuntu 22.04, Sentinel has no ACL users for the exporter.
            Set V(false) on such hosts, or the Sentinel alerts fire permanently.
          - B(On change:) live. The Redis exporter restarts, or is removed from a machine that has only a Sentinel.
        type: bool
        default: true
      monitoring_bind:
        description:
          - Address on which Prometheus and Alertmanager listen. Neither requires authentication, so the default is the loopback
            address. Use an SSH tunnel to reach them.
          - B(On change:) live. Prometheus and Alertmanager restart.
        type: str
        default: 127.0.0.1
      monitoring_prometheus_port:
        description:
          - Port of Prometheus.
          - B(On change:) live. Prometheus restarts.
        type: int
        default: 9090
      monitoring_alertmanager_port:
        description:
          - Port of Alertmanager.
          - B(On change:) live. Alertmanager restarts.
        type: int
        default: 9093
      monitoring_environment:
        description:
          - Value of the C(environment) label on every alert.
          - In an existing Prometheus, the label is C(cistern_environment), and the value is also part of the names of jobs and dashboards.
          - B(On change:) live. The files for an existing Prometheus go to a new subdirectory; delete the previous one yourself.
        type: str
        default: name of the inventory directory
      monitoring_scrape_interval:
        description:
          - Interval for scrapes and rule evaluation. The rules assume 10 to 30 seconds.
          - B(On change:) live.
        type: str
        default: 15s
      monitoring_retention:
        description:
          - How long Prometheus retains metrics.
          - B(On change:) live. Prometheus restarts. A shorter time deletes metrics, and needs the Prometheus host's name in
            C(cistern_confirm).
        type: str
        default: 30d
      monitoring_retention_size:
        description:
          - Maximum disk space for metrics, such as V(50GB). Empty is unlimited.
          - B(On change:) live. Prometheus restarts. A new or lower limit can delete metrics, and needs the Prometheus host's name in
            C(cistern_confirm).
        type: str
        default: ''
      monitoring_thresholds:
        description:
          - Alert thresholds by name. They override C(plugins/plugin_utils/monitoring/data/thresholds.yml).
          - B(On change:) live.
        type: dict
        default: {}
      monitoring_runbook_url:
        description:
          - Base URL of the runbook links in notifications. Each alert appends C(/<alert name>.md).
          - For another layout, write C({alert}) in place of the name, as in C(https://docs.example.com/alerts/{alert}/).
          - B(On change:) live.
        type: str
        default: https://github.com/cistern/core/blob/main/docs/alerts  # `make docs` sets this from galaxy.yml
      monitoring_rules:
        description:
          - Paths of additional Prometheus rule files on the controller.
          - B(On change:) live. A file that is no longer listed is removed from the host.
        type: list
        elements: path
        default: []
      monitoring_receivers:
        description:
          - Notification receivers, in the format of Alertmanager's C(receivers). Without a receiver, no notifications are sent.
          - Store any secrets in Ansible Vault. Only Alertmanager can read the file on the host.
          - B(On change:) live. Deleting it ends all notifications.
        type: list
        elements: dict
        default: []
      monitoring_route:
        description:
          - Overrides for Alertmanager's C(route). By default, all alerts go to the first of O(monitoring_receivers).
          - B(On change:) live.
        type: dict
        default: {}
  remove:
    short_description: Remove monitoring from a machine
    description:
      - Stops the role's services and removes its files. Collected metrics and packages remain.
      - Used by C(cistern.core.monitoring_remove).
    options:
      cistern_target:
        description:
          - An inventory host on the machine to remove monitoring from, or V(all).
          - B(Operation argument:) applies to one run.
        type: str
        required: true
