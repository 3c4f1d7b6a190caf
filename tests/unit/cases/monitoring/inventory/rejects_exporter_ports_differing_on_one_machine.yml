hosts: {sessions1: {values: {monitoring_redis_exporter_port: 9122}}}
errors:
  - [MONITORING_PORT_MISMATCH, monitoring_redis_exporter_port, redis1, sessions1]
