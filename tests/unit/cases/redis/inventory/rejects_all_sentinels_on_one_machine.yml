common: {redis_password: long.enough.for.all, redis_mode: sentinel}
hosts:
  a: {machine: 10.0.0.1}
  b: {machine: 10.0.0.1, says: {redis_instance: two, redis_port: 6380}}
  c: {machine: 10.0.0.1, says: {redis_instance: three, redis_port: 6381}}
errors:
  - [SENTINEL_SINGLE_MACHINE, cache, 10.0.0.1, redis_sentinel]
