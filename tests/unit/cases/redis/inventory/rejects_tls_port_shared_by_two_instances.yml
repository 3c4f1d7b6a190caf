common: {redis_config: {tls-port: 6390, tls-cert-file: /c, tls-key-file: /k, tls-ca-cert-file: /a}}
hosts:
  a: {machine: m}
  b: {machine: m, says: {redis_instance: two, redis_port: 6380}}
errors:
  - [REDIS_PORT_DUPLICATE, tls-port, redis_config, [6390, a, m]]
