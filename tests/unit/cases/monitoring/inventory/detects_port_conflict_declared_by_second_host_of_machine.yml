hosts: {sessions1: {values: {monitoring_redis_exporter_port: 6379}}}
errors:
  - [MONITORING_PORT_MISMATCH, monitoring_redis_exporter_port, redis1, sessions1]
  - [MONITORING_PORT_CONFLICT, monitoring_redis_exporter_port, 'redis://127.0.0.1:6379']
