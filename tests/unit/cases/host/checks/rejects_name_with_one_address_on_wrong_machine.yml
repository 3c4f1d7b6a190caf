redis:
  a:
    says: {redis_mode: replication, redis_address: a.net, redis_bind: ['*']}
    found: {local_addresses: [10.0.0.1, 10.9.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
  b:
    says: {redis_mode: replication, redis_address: 10.0.0.2}
    found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.2, 10.0.0.1]}}}
  c:
    says: {redis_mode: replication, redis_address: 10.0.0.3}
    found: {local_addresses: [10.0.0.3], names: {a.net: {addresses: [10.0.0.1]}}}
errors:
  - [HOST_NAME_WRONG_MACHINE, redis_address, 'redis_address: 10.0.0.1', /etc/hosts, [b, a.net, 10.0.0.2, a]]
