common:
  redis_mode: cluster
  redis_password: long.enough.for.all
  redis_config: {databases: 4}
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
  - [CLUSTER_MULTIPLE_DATABASES, cache, databases, redis_config, 0]
warnings:
  - [CLUSTER_BUS_UNPROTECTED, cache, 16379, 16380, 'cistern_firewall: true', docs/infrastructure/firewall.md]
