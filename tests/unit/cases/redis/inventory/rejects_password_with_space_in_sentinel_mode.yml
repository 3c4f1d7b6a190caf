common: {redis_mode: sentinel, redis_password: with a blank in it}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
errors:
  - [SENTINEL_PASSWORD_INVALID_CHARACTER, cache, redis_password]
  - [SENTINEL_PASSWORD_INVALID_CHARACTER, cache, redis_sentinel_password]
