common: {redis_mode: cluster, redis_cluster_replicas: 0, redis_config: {cluster-node-timeout: 10}}
hosts:
  a: {machine: 10.0.0.1}
  b: {machine: 10.0.0.2}
  c: {machine: 10.0.0.3}
warnings:
  - [REDIS_FAILURE_TIMEOUT_SHORT, cache, cluster-node-timeout, redis_config, 10, 1000]
  - [CLUSTER_BUS_UNPROTECTED, cache, 16379, 'cistern_firewall: true', docs/infrastructure/firewall.md]
  - [CLUSTER_NO_REPLICAS, cache, redis_cluster_replicas, 0, 3, 1/3]
