all: {monitoring_node_exporter_port: 9121}
hosts: {sessions1: {values: {monitoring_redis_exporter_port: 6380}}, redis1: {values: {monitoring_redis_exporter_port: 6380}}}
errors:
  - [MONITORING_PORT_CONFLICT, monitoring_redis_exporter_port, 'redis://127.0.0.1:6380', redis1, sessions1]
