# Baseline directives that the server does not support are omitted instead.
common: {redis_mode: cluster, redis_cluster_replicas: 0, redis_password: long.enough.for.all}
hosts:
  a: {machine: 10.0.0.1, facts: {offered: '5:7.0.15-1~deb12u1'}, says: {redis_address: 10.0.0.1}}
  b: {machine: 10.0.0.2, facts: {offered: '5:7.0.15-1~deb12u1'}, says: {redis_address: 10.0.0.2}}
  c:
    machine: 10.0.0.3
    facts: {offered: '5:7.0.15-1~deb12u1'}
    says: {redis_address: 10.0.0.3, redis_host_config: {cluster-ping-interval: 500}}
errors:
  - [REDIS_DIRECTIVE_TOO_NEW, cluster-ping-interval, redis_host_config, ['7.2', '7.0'], '[c]']
warnings:
  - [CLUSTER_BUS_UNPROTECTED, cache, 16379, 'cistern_firewall: true', docs/infrastructure/firewall.md]
  - [CLUSTER_NO_REPLICAS, cache, redis_cluster_replicas, 0, 3, 1/3]
