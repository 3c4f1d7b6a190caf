common:
  redis_mode: replication
  redis_group_config:
    tls-port: 6390
    tls-cert-file: /etc/redis/tls/server.crt
    tls-key-file: /etc/redis/tls/server.key
    tls-ca-cert-file: /etc/redis/tls/ca.crt
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
