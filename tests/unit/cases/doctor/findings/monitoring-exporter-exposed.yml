fires:
  have:
    redis1:
      machine:
        unfiltered: {prometheus-node-exporter.service: 9100, prometheus-redis-exporter.service: 9121}
        firewalled_ports: [9100]
  findings:
    - redis1 MONITORING_EXPORTER_EXPOSED
  finding:
    evidence: {prometheus-redis-exporter.service: port 9121}
# Cistern's firewall protects the port.
quiet:
  have:
    redis1:
      machine:
        unfiltered: {prometheus-redis-exporter.service: 9121}
        firewalled_ports: [9121]
