---
restarts:
  - >-
    The Redis and Citus proxies reload once for their new health checks. They keep accepting connections, and close the earlier ones after
    `redis_proxy_drain_seconds` or `citus_proxy_drain_seconds`.
fixed:
  - >-
    Under CPU load, the Redis and Citus proxies no longer close the connections to a healthy server whose TLS handshakes are slow, and their checks no
    longer fill its log with `Error accepting a client connection`. HAProxy's backends named `:probe` are always down.
