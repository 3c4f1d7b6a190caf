common:
  redis_password: long.enough.for.all
  redis_mode: sentinel
  redis_group_config:
    tls-port: 6390
    tls-cert-file: /etc/redis/tls/server.crt
    tls-key-file: /etc/redis/tls/server.key
    tls-ca-cert-file: /etc/redis/tls/ca.crt
    tls-auth-clients: 'no'
    tls-replication: true
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
errors:
  - [TLS_REPLICATION_PLAIN_PORT, cache, tls-replication, redis_group_config, tls-port]
