common: {redis_password: long.enough.for.all, redis_mode: sentinel}
hosts:
  a: {machine: 10.0.0.1}
  b: {machine: 10.0.0.1, says: {redis_instance: two, redis_port: 6380}}
  c: {machine: 10.0.0.3}
sentinel_hosts: {a: {}, b: {}, c: {}}
errors:
  - [SENTINEL_DUPLICATE_ON_MACHINE, cache, redis_sentinel]
