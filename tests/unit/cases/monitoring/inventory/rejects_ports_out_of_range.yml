all: {monitoring_node_exporter_port: 0, monitoring_redis_exporter_port: 65536}
errors:
  - [VAR_OUT_OF_RANGE, monitoring_node_exporter_port, [1, 65535], 0]
  - [VAR_OUT_OF_RANGE, monitoring_redis_exporter_port, [1, 65535], 65536]
