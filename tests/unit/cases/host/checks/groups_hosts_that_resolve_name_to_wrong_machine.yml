redis:
  a:
    says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
    found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
  b:
    says: {redis_mode: replication, redis_address: 10.0.0.2}
    found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.2]}}}
  c:
    says: {redis_mode: replication, redis_address: 10.0.0.3}
    found: {local_addresses: [10.0.0.3], names: {a.net: {addresses: [10.0.0.2]}}}
errors:
  - [HOST_NAME_WRONG_MACHINE, redis_address, 'redis_address: 10.0.0.1', /etc/hosts, [b, c, a.net, 10.0.0.2, a]]
