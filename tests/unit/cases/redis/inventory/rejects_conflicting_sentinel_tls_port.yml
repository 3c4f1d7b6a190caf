common: {redis_mode: sentinel, redis_tls: required, redis_password: long-enough-for-all}
hosts:
  a: {machine: 10.0.0.1, says: {redis_tls_port: 27379}}
  b: {machine: 10.0.0.2, says: {redis_sentinel_tls_port: 26379}}
  c: {machine: 10.0.0.3}
errors:
  - [REDIS_PORT_DUPLICATE, redis_tls_port, redis_sentinel_tls_port, [27379, a, 10.0.0.1], '[a]']
  - [REDIS_PORT_DUPLICATE, redis_sentinel_tls_port, redis_sentinel_port, [26379, b, 10.0.0.2], '[b]']
