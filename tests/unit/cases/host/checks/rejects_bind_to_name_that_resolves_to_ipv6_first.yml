redis:
  a:
    says: {redis_mode: replication, redis_address: a.net, redis_bind: [a.net]}
    found: {local_addresses: [10.0.0.1, 'fd00::1'], names: {a.net: {addresses: ['fd00::1', 10.0.0.1]}}}
errors:
  - [HOST_NAME_NOT_BOUND, redis_address, 'redis_address: 10.0.0.1', redis_bind, [a, a.net, 'fd00::1, 10.0.0.1', 'fd00::1']]
