hosts: {watch1: {values: {monitoring_alertmanager_port: 9090}}}
errors:
  - [MONITORING_PORT_CONFLICT, monitoring_alertmanager_port, 9090, monitoring_prometheus_port, watch1]
