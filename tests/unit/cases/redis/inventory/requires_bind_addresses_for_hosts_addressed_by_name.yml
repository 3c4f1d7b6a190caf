common: {redis_password: long.enough.for.all, redis_mode: sentinel}
hosts:
  a: {machine: a.example.com, says: {redis_bind: [10.0.0.1], redis_sentinel_bind: [10.0.0.1]}}
  b: {machine: b.example.com, says: {redis_bind: [10.0.0.2]}}
  c: {machine: c.example.com, says: {redis_sentinel_bind: [10.0.0.3]}}
errors:
  - [REDIS_BIND_REQUIRED, cache, c, c.example.com, redis_bind]
  - [SENTINEL_BIND_REQUIRED, cache, b, b.example.com, redis_sentinel_bind]
