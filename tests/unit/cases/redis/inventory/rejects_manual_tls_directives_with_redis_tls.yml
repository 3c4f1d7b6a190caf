hosts: {a: {says: {redis_tls: both, redis_config: {tls-port: 7000, tls-cert-file: /x, tls-protocols: TLSv1.3}}}}
errors:
  - [REDIS_DIRECTIVE_MANAGED, tls-port, redis_config, redis_tls, both, 'redis_tls: off', '[a]']
  - [REDIS_DIRECTIVE_MANAGED, tls-cert-file, redis_config, redis_tls, both, 'redis_tls: off', '[a]']
