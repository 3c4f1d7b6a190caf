common: {redis_password: long.enough.for.all, redis_mode: sentinel}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
warnings:
  - [REDIS_MIN_REPLICAS_NO_SPARE, cache, min-replicas-to-write, 1, 'min-replicas-to-write: 0', redis_group_config]
  - [SENTINEL_COUNT_TOO_LOW, cache, 2, 3]
