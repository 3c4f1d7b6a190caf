all: {monitoring_node_exporter_port: 1, monitoring_redis_exporter_port: 65535}
errors: []
