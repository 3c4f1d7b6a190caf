common: {redis_mode: replication}
hosts:
  a: {machine: 127.0.0.1}
  b: {machine: 10.0.0.2, says: {redis_bind: [127.0.0.1]}}
  c: {machine: c.example.com}
  d: {machine: d.example.com, says: {redis_address: 10.0.0.4}}
errors:
  - [REDIS_ADDRESS_LOOPBACK, cache, a, 127.0.0.1, redis_address]
  - [REDIS_BIND_LOOPBACK_ONLY, cache, redis_bind, b, 10.0.0.2]
  - [REDIS_BIND_REQUIRED, cache, c, c.example.com, redis_bind]
