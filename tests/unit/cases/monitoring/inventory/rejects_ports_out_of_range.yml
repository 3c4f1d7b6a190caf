all: {monitoring_node_port: 0, monitoring_redis_port: 65536}
errors:
  - [VAR_OUT_OF_RANGE, monitoring_node_port, [1, 65535], 0]
  - [VAR_OUT_OF_RANGE, monitoring_redis_port, [1, 65535], 65536]
