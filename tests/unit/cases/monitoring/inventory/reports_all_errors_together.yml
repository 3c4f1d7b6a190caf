all: {monitoring_node_exporter_port: 70000, monitoring_retention: forever, monitoring_retention_size: much,
      monitoring_scrape_interval: '15', monitoring_bind: localhost}
errors:
  - [VAR_OUT_OF_RANGE, monitoring_node_exporter_port, [1, 65535], 70000]
  - [VAR_INVALID_FORMAT, monitoring_scrape_interval, 15s, 15]
  - [VAR_INVALID_FORMAT, monitoring_retention, 30d, forever]
  - [VAR_INVALID_FORMAT, monitoring_retention_size, 50GB, much]
  - [VAR_INVALID_ADDRESS, monitoring_bind, localhost]
