---
# The reference for the role's variables. `make docs` generates docs/reference/citus-proxy.md from it.
argument_specs:
  main:
    short_description: Provide one address that follows the primary Citus coordinator, with HAProxy
    description:
      - Runs HAProxy as C(cistern-citus-proxy.service) on hosts of the group C(app). Another HAProxy on the host is not affected.
      - Set the variables in the inventory, because the Citus role opens Patroni's health endpoint to the hosts that have a proxy.
    options:
      citus_proxy_port:
        description:
          - Port on 127.0.0.1 that leads to the primary coordinator, usually V(5432). It requires C(citus_ha). V(0) removes the proxy.
          - B(On change:) restart. Only the proxy reloads; run C(cistern.core.app_env) next. Deleting the variable of the last proxy is refused.
            After setting V(0), run C(cistern.core.app_env) and C(cistern.core.citus_proxy) first, because a routine run closes Patroni to the
            proxies and only reports the remaining proxy.
        type: int
        default: 0
      citus_proxy_max_connections:
        description:
          - Limit of client connections. The proxy closes further ones.
          - B(On change:) live. The proxy reloads, and closes the earlier connections after O(citus_proxy_drain_seconds).
        type: int
        default: 4096
      citus_proxy_drain_seconds:
        description:
          - How long the connections from before a reload stay open. During that time they do not follow a failover.
          - B(On change:) live. The proxy reloads, and the earlier connections stay open for the former time.
        type: int
        default: 30
      citus_proxy_metrics_port:
        description:
          - With C(cistern_monitoring), the port of HAProxy's metrics. Only Prometheus may connect.
          - B(On change:) live. The proxy reloads, and closes the earlier connections after O(citus_proxy_drain_seconds). Use C(cistern.core.site),
            which also updates Prometheus.
        type: int
        default: 8406
