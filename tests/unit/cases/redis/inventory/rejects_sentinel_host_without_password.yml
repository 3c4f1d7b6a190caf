common: {redis_password: long.enough.for.all, redis_mode: sentinel}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
sentinel_hosts: {a: null, b: null, c: {machine: 10.0.0.3, says: {redis_password: absent}}}
errors:
  - [VAR_DIFFERS_BETWEEN_HOSTS, cache, redis_sentinel_password, group_vars/all]
  - [VAR_MISSING, cache, redis_sentinel_password, group_vars/all]
warnings:
  - [REDIS_MIN_REPLICAS_NO_SPARE, cache, min-replicas-to-write, 1, 'min-replicas-to-write: 0', redis_group_config]
