common:
  redis_password: long.enough.for.all
  redis_mode: sentinel
  redis_sentinel_password: another.long.enough
  redis_sentinel_admin_password: another.long.enough
hosts:
  a: {machine: 10.0.0.1}
  b: {machine: 10.0.0.2}
  c: {machine: 10.0.0.3}
errors:
  - [SENTINEL_ADMIN_PASSWORD_SHARED, cache, redis_sentinel_admin_password]
