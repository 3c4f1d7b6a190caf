redis:
  a:
    says: {redis_bind: [10.0.0.9]}
    found: {local_addresses: [], unbindable_addresses: [10.0.0.9]}
errors:
  - [HOST_ADDRESS_MISSING, redis_bind, 'redis_bind: [127.0.0.1]', [a, 10.0.0.9]]
