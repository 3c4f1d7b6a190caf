common: {redis_mode: replication}
hosts:
  a: {machine: 10.0.0.1, says: {redis_address: 0.0.0.0}}
  b: {machine: 10.0.0.2, says: {redis_address: '::'}}
  c: {machine: 10.0.0.3}
errors:
  - [REDIS_ADDRESS_LOOPBACK, cache, a, 0.0.0.0, redis_address]
  - [REDIS_ADDRESS_LOOPBACK, cache, b, redis_address]
