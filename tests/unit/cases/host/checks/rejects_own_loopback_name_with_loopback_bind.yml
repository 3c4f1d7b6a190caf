redis:
  a:
    says: {redis_mode: replication, redis_address: a.net, redis_bind: [127.0.0.1]}
    found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [127.0.1.1]}}}
  b:
    says: {redis_mode: replication, redis_address: 10.0.0.2}
errors:
  - [HOST_OWN_NAME_LOOPBACK, redis_address, a, a.net, 127.0.1.1, 'redis_address: 10.0.0.1', 10.0.0.1]
