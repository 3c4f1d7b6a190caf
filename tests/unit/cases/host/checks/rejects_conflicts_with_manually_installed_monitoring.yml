watched:
  a:
    fallback: 203.0.113.11
    watches: true
    found:
      unbindable_addresses: [203.0.113.11]
      local_addresses: [10.0.0.5]
      listeners:
        - {port: 9100, address: '::', process: {unit: node_exporter.service, program: /usr/local/bin/node_exporter}}
        - {port: 9121, process: {unit: unclaimed.service}}
        - {port: 9093, process: {unit: prometheus-alertmanager.service}}
      overrides: {prometheus.service: {unit_file: {path: /etc/systemd/system/prometheus.service, value: /opt/prometheus}}}
errors:
  - [HOST_PORT_IN_USE, monitoring_node_exporter_port, 9100, a, node_exporter.service, /usr/local/bin/node_exporter,
     systemctl disable --now node_exporter.service]
  - [UNIT_FILE_OVERRIDDEN, monitoring_prometheus_port, a, /etc/systemd/system/prometheus.service, /opt/prometheus, prometheus.service]
  - [HOST_ADDRESS_MISSING, monitoring_address, 'monitoring_address: 10.0.0.5', [a, 203.0.113.11, 10.0.0.5]]
