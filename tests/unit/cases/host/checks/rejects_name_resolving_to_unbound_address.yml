redis:
  a:
    says: {redis_mode: replication, redis_address: a.net, redis_bind: [127.0.0.1, 10.0.0.1]}
    found: {local_addresses: [10.0.0.1, 10.9.9.9], names: {a.net: {addresses: [10.9.9.9]}}}
errors:
  - [HOST_NAME_NOT_BOUND, redis_address, 'redis_address: 10.0.0.1', redis_bind, [a, a.net, 10.9.9.9]]
