# Without the default user, redis_password belongs to cistern-admin. Clients know the Sentinel password.
common: {redis_password: long.enough.for.all, redis_mode: sentinel, redis_default_user: false}
hosts:
  a: {machine: 10.0.0.1}
  b: {machine: 10.0.0.2}
  c: {machine: 10.0.0.3}
warnings:
  - [SENTINEL_ADMIN_PASSWORD_REUSED, cache, redis_password, cistern-admin, redis_sentinel_password]
