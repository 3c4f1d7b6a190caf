---
# The reference for the role's variables. `make docs` generates docs/reference/redis-proxy.md from it.
argument_specs:
  main:
    short_description: Provide one Redis address that follows the primary, with HAProxy
    description:
      - Runs HAProxy as C(cistern-redis-proxy.service) on hosts of the group C(app). Another HAProxy on the host is not affected.
      - Set the variables in the inventory, because the Redis role creates the proxy's login from them.
    options:
      redis_proxy_listeners:
        description:
          - One entry for each deployment in C(sentinel) or C(replication) mode. An empty list removes the proxy.
          - B(On change:) restart. Only the proxy reloads; run C(cistern.core.app_env) next. Deleting the variable of a deployment's last proxy
            is refused. After setting V([]) or deleting an entry, run C(cistern.core.app_env) and C(cistern.core.redis_proxy) first, because a
            routine run deletes the proxies' login and only reports the remaining proxy.
        type: list
        elements: dict
        default: []
        options:
          deployment: {description: The deployment's C(redis_deployment)., type: str, required: true}
          port: {description: Port that leads to the primary., type: int, default: 6379}
          read_port: {description: Port that leads to the synchronized replicas. V(0) disables it., type: int, default: 0}
      redis_proxy_bind:
        description:
          - IP address to listen on. With TLS it must be a loopback address, because clients connect without TLS.
          - B(On change:) restart. The proxy reloads and leaves the former address, so run C(cistern.core.app_env) next.
        type: str
        default: 127.0.0.1
      redis_proxy_max_connections:
        description:
          - Limit of client connections, for all listeners together. The proxy closes further ones.
          - B(On change:) live. The proxy reloads, and closes the earlier connections after O(redis_proxy_drain_seconds).
        type: int
        default: 4096
      redis_proxy_drain_seconds:
        description:
          - How long the connections from before a reload stay open. During that time they do not follow a failover.
          - B(On change:) live. The proxy reloads, and the earlier connections stay open for the former time.
        type: int
        default: 10
      redis_proxy_metrics_port:
        description:
          - With C(cistern_monitoring), the port of HAProxy's metrics. Only Prometheus may connect.
          - B(On change:) live. The proxy reloads, and closes the earlier connections after O(redis_proxy_drain_seconds). Use C(cistern.core.site),
            which also updates Prometheus.
        type: int
        default: 8405
