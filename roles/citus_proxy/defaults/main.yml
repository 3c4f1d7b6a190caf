---
# The variables are documented in meta/argument_specs.yml.

citus_proxy_port: 0
citus_proxy_max_connections: 4096
citus_proxy_drain_seconds: 30
citus_proxy_metrics_port: 8406
