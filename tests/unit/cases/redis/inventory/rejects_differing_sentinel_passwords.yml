common: {redis_password: long.enough.for.all, redis_mode: sentinel}
hosts:
  a: {machine: 10.0.0.1}
  b: {machine: 10.0.0.2, says: {redis_sentinel_password: another.long.enough}}
  c: {machine: 10.0.0.3}
errors:
  - [VAR_DIFFERS_BETWEEN_HOSTS, cache, redis_sentinel_password, group_vars/all]
