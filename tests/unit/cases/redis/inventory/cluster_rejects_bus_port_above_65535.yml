common: {redis_mode: cluster, redis_password: long.enough.for.all}
hosts:
  a1:
    machine: 10.0.0.1
    says: {redis_address: 10.0.0.1, redis_port: 60000}
  b1:
    machine: 10.0.0.2
    says: {redis_address: 10.0.0.2}
  c1:
    machine: 10.0.0.3
    says: {redis_address: 10.0.0.3}
  a2:
    machine: 10.0.0.1
    says: {redis_address: 10.0.0.1, redis_instance: second, redis_port: 6380}
  b2:
    machine: 10.0.0.2
    says: {redis_address: 10.0.0.2, redis_instance: second, redis_port: 6380}
  c2:
    machine: 10.0.0.3
    says: {redis_address: 10.0.0.3, redis_instance: second, redis_port: 6380}
errors:
  - [CLUSTER_BUS_PORT_INVALID, cache, redis_port, a1, 70000, 10000, 55535, cluster-port, '7.0']
warnings:
  - [CLUSTER_BUS_UNPROTECTED, cache, 16379, 16380, 70000, 'cistern_firewall: true', docs/infrastructure/firewall.md]
