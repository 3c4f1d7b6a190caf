redis:
  a: {says: {redis_bind: [127.0.0.1, nat.example.net]}, found: {unbindable_addresses: [nat.example.net], local_addresses: [10.0.0.5]}}
errors:
  - [HOST_ADDRESS_MISSING, redis_bind, 'redis_bind: [127.0.0.1, 10.0.0.5]', [a, nat.example.net, 10.0.0.5]]
