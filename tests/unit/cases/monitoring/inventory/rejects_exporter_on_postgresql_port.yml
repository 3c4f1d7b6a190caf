hosts: {db1: {values: {monitoring_node_exporter_port: 5432}}}
errors:
  - [MONITORING_PORT_CONFLICT, monitoring_node_exporter_port, 5432, citus_port, db1]
