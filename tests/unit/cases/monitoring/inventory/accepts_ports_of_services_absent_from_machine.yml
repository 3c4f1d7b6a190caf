# Neither Redis nor Prometheus runs on db1.
hosts: {db1: {values: {monitoring_node_exporter_port: 9121, monitoring_prometheus_port: 9187}}}
errors: []
