common: {redis_mode: cluster, redis_password: long.enough.for.all, redis_cluster_replicas: 0}
hosts:
  a1:
    machine: 10.0.0.1
    says: {redis_address: 10.0.0.1}
  b1:
    machine: 10.0.0.2
    says: {redis_address: 10.0.0.2}
  c1:
    machine: 10.0.0.3
    says: {redis_address: 10.0.0.3}
warnings:
  - [CLUSTER_BUS_UNPROTECTED, cache, 16379, 'cistern_firewall: true', docs/infrastructure/firewall.md]
  - [CLUSTER_NO_REPLICAS, cache, redis_cluster_replicas, 0, 3, 1/3]
