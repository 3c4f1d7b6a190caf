all: {monitoring_node_port: 1, monitoring_redis_port: 65535}
errors: []
