redis:
  a:
    says: {redis_mode: sentinel, redis_address: a.net, redis_bind: [10.0.0.1], redis_sentinel_bind: [127.0.0.1]}
    found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
errors:
  - [HOST_NAME_NOT_BOUND, redis_address, redis_sentinel_bind, [a, a.net, 10.0.0.1]]
