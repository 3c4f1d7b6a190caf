---
# The variables are documented in meta/argument_specs.yml.

redis_proxy_listeners: []
redis_proxy_bind: 127.0.0.1
redis_proxy_max_connections: 4096
redis_proxy_drain_seconds: 10
redis_proxy_metrics_port: 8405
