common: {redis_mode: sentinel, redis_tls: required, redis_password: long-enough-for-all}
hosts:
  a: {machine: 10.0.0.1, says: {redis_tls_port: 70000, redis_sentinel_port: 0, redis_sentinel_tls_port: -1}}
  # The TLS ports derived from these ports exceed 65535.
  b: {machine: 10.0.0.2, says: {redis_port: 65000, redis_sentinel_port: 64536}}
  c: {machine: 10.0.0.3, says: {redis_port: 64535, redis_sentinel_port: 64534, redis_announce_port: 0}}
errors:
  - [VAR_OUT_OF_RANGE, redis_tls_port, [1, 65535, 70000], '[a]']
  - [VAR_OUT_OF_RANGE, redis_sentinel_port, [1, 65535, 0], '[a]']
  - [VAR_OUT_OF_RANGE, redis_sentinel_tls_port, [1, 65535, -1], '[a]']
  - [TLS_DEFAULT_PORT_INVALID, redis_tls_port, 66000, 1000, redis_port, 65535, '[b]']
  - [TLS_DEFAULT_PORT_INVALID, redis_sentinel_tls_port, 65536, 1000, redis_sentinel_port, 65535, '[b]']
