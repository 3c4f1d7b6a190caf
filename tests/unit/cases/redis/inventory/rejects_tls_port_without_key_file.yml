hosts: {a: {says: {redis_config: {tls-port: 6390, tls-cert-file: /etc/redis/tls/cert.pem, tls-ca-cert-dir: /etc/ssl/certs}}}}
errors:
  - [TLS_DIRECTIVE_MISSING, tls-port, redis_config, tls-key-file, '[a]']
