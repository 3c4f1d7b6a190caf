accepts_ports_at_range_limits:
  all: {monitoring_node_exporter_port: 1, monitoring_redis_exporter_port: 65535}
  errors: []

accepts_ports_of_services_absent_from_machine:
  # Neither Redis nor Prometheus runs on db1.
  hosts: {db1: {values: {monitoring_node_exporter_port: 9121, monitoring_prometheus_port: 9187}}}
  errors: []

accepts_thresholds_receivers_and_route:
  all: {monitoring_thresholds: {memory_ratio: 0.95}, monitoring_receivers: [{name: ops, webhook_configs: []}], monitoring_route: {receiver: ops}}
  errors: []

detects_port_conflict_declared_by_second_host_of_machine:
  hosts: {sessions1: {values: {monitoring_redis_exporter_port: 6379}}}
  errors:
    - [MONITORING_PORT_MISMATCH, monitoring_redis_exporter_port, redis1, sessions1]
    - [MONITORING_PORT_CONFLICT, monitoring_redis_exporter_port, 'redis://127.0.0.1:6379']

leaves_an_invalid_redis_port_to_the_redis_validation:
  hosts: {sessions1: {values: {redis_port: 70000}}}
  errors: []

rejects_alertmanager_on_prometheus_port:
  hosts: {watch1: {values: {monitoring_alertmanager_port: 9090}}}
  errors:
    - [MONITORING_PORT_CONFLICT, monitoring_alertmanager_port, 9090, monitoring_prometheus_port, watch1]

rejects_empty_receiver_name_but_not_route_without_receiver:
  all: {monitoring_receivers: [{name: ''}, {name: a}], monitoring_route: {group_wait: 10s}}
  errors:
    - [MONITORING_RECEIVER_UNNAMED, monitoring_receivers, 1]

rejects_exporter_on_port_of_redis_instance:
  all: {monitoring_node_exporter_port: 9121}
  hosts: {sessions1: {values: {monitoring_redis_exporter_port: 6380}}, redis1: {values: {monitoring_redis_exporter_port: 6380}}}
  errors:
    - [MONITORING_PORT_CONFLICT, monitoring_redis_exporter_port, 'redis://127.0.0.1:6380', redis1, sessions1]

rejects_exporter_on_postgresql_port:
  hosts: {db1: {values: {monitoring_node_exporter_port: 5432}}}
  errors:
    - [MONITORING_PORT_CONFLICT, monitoring_node_exporter_port, 5432, citus_port, db1]

rejects_exporter_on_sentinel_port:
  hosts: {redis1: {values: {monitoring_node_exporter_port: 26379}}, sessions1: {values: {monitoring_node_exporter_port: 26379}}}
  errors:
    - [MONITORING_PORT_CONFLICT, monitoring_node_exporter_port, 'redis://127.0.0.1:26379', redis1, sessions1]

rejects_exporter_ports_differing_on_one_machine:
  hosts: {sessions1: {values: {monitoring_redis_exporter_port: 9122}}}
  errors:
    - [MONITORING_PORT_MISMATCH, monitoring_redis_exporter_port, redis1, sessions1]

rejects_unresolvable_monitoring_address:
  hosts: {watch1: {fallback: watch1.example.com}}
  errors:
    - [MONITORING_ADDRESS_UNRESOLVED, monitoring_address, watch1.example.com, '[watch1]']

rejects_loopback_monitoring_address:
  hosts: {watch1: {values: {monitoring_address: 127.0.0.1}}}
  errors:
    - [MONITORING_ADDRESS_LOOPBACK, monitoring_address, 127.0.0.1, watch1]

rejects_misspelled_variable:
  all: {monitoring_reciever: []}
  errors:
    - [VAR_UNKNOWN, monitoring_reciever, monitoring_receivers]

rejects_ports_out_of_range:
  all: {monitoring_node_exporter_port: 0, monitoring_redis_exporter_port: 65536}
  errors:
    - [VAR_OUT_OF_RANGE, monitoring_node_exporter_port, [1, 65535], 0]
    - [VAR_OUT_OF_RANGE, monitoring_redis_exporter_port, [1, 65535], 65536]

rejects_receivers_of_wrong_type_without_showing_secrets:
  all: {monitoring_receivers: {name: ops, email_configs: [{auth_password: of-the-mail-server}]}, monitoring_route: [of-the-mail-server]}
  errors:
    - [VAR_WRONG_TYPE, monitoring_receivers]
    - [VAR_WRONG_TYPE, monitoring_route]
  hidden: [of-the-mail-server]

rejects_thresholds_out_of_range:
  all: {monitoring_thresholds: {memory_ratio: 7, hit_rate: 80, cache_unknown_ratio: 0, evictions: -1, hit_rate_lookups: 5}}
  errors:
    - [VAR_OUT_OF_RANGE, memory_ratio, monitoring_thresholds, 7]
    - [VAR_OUT_OF_RANGE, hit_rate, monitoring_thresholds, 80]
    - [VAR_OUT_OF_RANGE, cache_unknown_ratio, monitoring_thresholds, 0]
    - [VAR_OUT_OF_RANGE, evictions, monitoring_thresholds, -1]

rejects_two_monitoring_addresses_on_one_machine:
  hosts: {redis1: {values: {monitoring_address: 10.0.0.9}}}
  errors:
    - [MONITORING_ADDRESS_MISMATCH, monitoring_address, 10.0.0.9, 10.0.0.1, redis1, sessions1]

rejects_unknown_and_non_numeric_thresholds:
  all: {monitoring_thresholds: {memory_ratios: 0.9, hit_rate: high}}
  errors:
    - [VAR_UNKNOWN_KEY, memory_ratios, monitoring_thresholds, memory_ratio]
    - [VAR_WRONG_TYPE, hit_rate, monitoring_thresholds, high]

rejects_unnamed_duplicate_and_unknown_receivers:
  all: {monitoring_receivers: [{webhook_configs: [{url: 'http://secret'}]}, {name: a}, {name: a}], monitoring_route: {receiver: b}}
  errors:
    - [MONITORING_RECEIVER_UNNAMED, monitoring_receivers, 1]
    - [MONITORING_RECEIVER_DUPLICATE, monitoring_receivers, a]
    - [MONITORING_RECEIVER_UNKNOWN, monitoring_route, b]
  hidden: [secret]

rejects_wrong_types:
  all: {monitoring_retention: 30, monitoring_bind: [127.0.0.1]}
  errors:
    - [VAR_WRONG_TYPE, monitoring_bind]
    - [VAR_WRONG_TYPE, monitoring_retention, 30]

reports_all_errors_together:
  all: {monitoring_node_exporter_port: 70000, monitoring_retention: forever, monitoring_retention_size: much,
        monitoring_scrape_interval: '15', monitoring_bind: localhost}
  errors:
    - [VAR_OUT_OF_RANGE, monitoring_node_exporter_port, [1, 65535], 70000]
    - [VAR_INVALID_FORMAT, monitoring_scrape_interval, 15s, 15]
    - [VAR_INVALID_FORMAT, monitoring_retention, 30d, forever]
    - [VAR_INVALID_FORMAT, monitoring_retention_size, 50GB, much]
    - [VAR_INVALID_ADDRESS, monitoring_bind, localhost]

zero_threshold_is_valid_for_counts_but_not_ratios:
  all: {monitoring_thresholds: {evictions: 0, hit_rate_lookups: true, memory_ratio: 1, hit_rate: 0}}
  errors:
    - [VAR_WRONG_TYPE, hit_rate_lookups, monitoring_thresholds, 'True']
    - [VAR_OUT_OF_RANGE, memory_ratio, monitoring_thresholds, 1]
    - [VAR_OUT_OF_RANGE, hit_rate, monitoring_thresholds, 0]
