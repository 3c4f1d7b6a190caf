redis:
  a:
    says: {redis_mode: sentinel, redis_address: 203.0.113.11, redis_bind: [127.0.0.1, 10.0.0.5]}
    found: {unbindable_addresses: [203.0.113.11], local_addresses: [10.0.0.5]}
errors:
  - [HOST_ADDRESS_MISSING, redis_sentinel_bind, 'redis_sentinel_bind: [127.0.0.1, 10.0.0.5]', [a, 203.0.113.11, 10.0.0.5]]
