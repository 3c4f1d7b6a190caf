common: {redis_mode: cluster, redis_password: long.enough.for.all}
hosts:
  a1:
    machine: 10.0.0.1
    says: {redis_address: 10.0.0.1, redis_zone: x}
  b1:
    machine: 10.0.0.2
    says: {redis_address: 10.0.0.2, redis_zone: x}
  c1:
    machine: 10.0.0.3
    says: {redis_address: 10.0.0.3, redis_zone: y}
  a2:
    machine: 10.0.0.1
    says: {redis_address: 10.0.0.1, redis_instance: second, redis_port: 6380, redis_zone: x}
  b2:
    machine: 10.0.0.2
    says: {redis_address: 10.0.0.2, redis_instance: second, redis_port: 6380, redis_zone: x}
  c2:
    machine: 10.0.0.3
    says: {redis_address: 10.0.0.3, redis_instance: second, redis_port: 6380, redis_zone: y}
warnings:
  - [CLUSTER_REPLICA_SAME_ZONE, cache, redis_zone, [b2, a1, 33 %]]
  - [CLUSTER_BUS_UNPROTECTED, cache, 16379, 16380, 'cistern_firewall: true', docs/infrastructure/firewall.md]
