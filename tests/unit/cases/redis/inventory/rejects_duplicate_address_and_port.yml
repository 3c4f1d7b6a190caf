common: {redis_mode: replication, redis_address: 10.0.0.9}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
errors:
  - [REDIS_ENDPOINT_DUPLICATE, redis_address, a, b, 10.0.0.9 6379]
