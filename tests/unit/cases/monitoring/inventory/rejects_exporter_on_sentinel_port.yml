hosts: {redis1: {values: {monitoring_node_exporter_port: 26379}}, sessions1: {values: {monitoring_node_exporter_port: 26379}}}
errors:
  - [MONITORING_PORT_CONFLICT, monitoring_node_exporter_port, 'redis://127.0.0.1:26379', redis1, sessions1]
