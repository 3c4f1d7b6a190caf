---
# The one reference of the role's variables; docs/reference/monitoring.md is generated from it (`make docs`).
argument_specs:
  main:
    short_description: Prometheus, Alertmanager, and the exporters of what they watch
    description:
      - On the hosts of the group C(monitoring), Prometheus and Alertmanager; on each machine of the inventory the exporters of
        what runs there. All of them come from the distribution.
      - What is watched is what the inventory has. Several hosts in the group watch all of it, each for itself.
    options:
      cistern_monitoring:
        description:
          - V(true) enables monitoring. Set it for all hosts, because the Redis and Citus roles create the exporters' users.
          - With V(false), the group C(monitoring) is ignored and those users are deleted. If it is not set, the group is
            ignored too, and a run refuses to change a machine that has Cistern's exporters.
        type: bool
      monitoring_address:
        description:
          - Address at which Prometheus reaches the exporters of the machine, and on which they listen. An address, not a name.
          - Empty is O(cistern.core.redis#role:main:redis_address), C(citus_address) or C(ansible_host), the first of them that the inventory has.
        type: str
        default: ''
      monitoring_node_port:
        description: Port of the exporter of the machine.
        type: int
        default: 9100
      monitoring_redis_port:
        description: Port of the exporter of the Redis instances of the machine and of its Sentinel.
        type: int
        default: 9121
      monitoring_postgresql_port:
        description: Port of the exporter of PostgreSQL.
        type: int
        default: 9187
      monitoring_sentinels:
        description:
          - Whether the Sentinel of the host is asked. One of Redis before 6.2, as on Ubuntu 22.04, has no users that an exporter
            could log in as. Write V(false) there, or its alerts fire as long as it runs.
        type: bool
        default: true
      monitoring_bind:
        description:
          - Address on which Prometheus and Alertmanager listen. Neither asks for a password, so that the baseline is
            the machine itself, which is reached through SSH.
        type: str
        default: 127.0.0.1
      monitoring_prometheus_port:
        description: Port of Prometheus.
        type: int
        default: 9090
      monitoring_alertmanager_port:
        description: Port of Alertmanager.
        type: int
        default: 9093
      monitoring_environment:
        description: The label C(environment) of every alert.
        type: str
        default: name of the folder of the inventory
      monitoring_scrape_interval:
        description: How often everything is asked, and every rule evaluated. The rules are made for 10 to 30 seconds.
        type: str
        default: 15s
      monitoring_retention:
        description: How long measurements are kept.
        type: str
        default: 30d
      monitoring_retention_size:
        description: How much disk they may take, such as V(50GB). Empty sets no limit.
        type: str
        default: ''
      monitoring_thresholds:
        description: Alert thresholds by name. They override C(plugins/plugin_utils/monitoring/data/thresholds.yml).
        type: dict
        default: {}
      monitoring_rules:
        description: Rules of your own beside the role's, as paths of files on the controller.
        type: list
        elements: str
        default: []
      monitoring_receivers:
        description:
          - Who is told of an alert, in the spelling of Alertmanager's C(receivers). Without one nobody is told.
          - May hold secrets, which belong into Ansible Vault. The file on the host is readable by Alertmanager alone.
        type: list
        elements: dict
        default: []
      monitoring_route:
        description: Alertmanager's C(route), laid over the baseline, by which the first of O(monitoring_receivers) is told of all.
        type: dict
        default: {}
  remove:
    short_description: Take monitoring off a machine
    description:
      - Stops what the role has made run there, and removes its files. Measurements and packages stay.
      - Used by C(playbooks/monitoring_remove.yml).
    options:
      monitoring_remove:
        description: The inventory host whose machine it is, or V(all). It confirms what is removed; there is no default.
        type: str
        required: true
