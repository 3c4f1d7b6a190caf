common:
  redis_password: long.enough.for.all
  redis_mode: sentinel
  redis_group_config: {tls-port: 26379, tls-cert-file: /c, tls-key-file: /k, tls-ca-cert-file: /a}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
errors:
  - [REDIS_PORT_DUPLICATE, tls-port, redis_group_config, redis_sentinel_port, [26379, a, 10.0.0.1], '[a]']
  - [REDIS_PORT_DUPLICATE, tls-port, redis_group_config, redis_sentinel_port, [26379, b, 10.0.0.2], '[b]']
  - [REDIS_PORT_DUPLICATE, tls-port, redis_group_config, redis_sentinel_port, [26379, c, 10.0.0.3], '[c]']
