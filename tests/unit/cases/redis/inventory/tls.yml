accepts_certificate_rotation_of_known_deployment:
  common: {redis_rotate_certificates: cache}
  hosts:
    a: {machine: 10.0.0.1, says: {redis_tls: both}}
    b: {machine: 10.0.0.2, says: {redis_deployment: plain}}

accepts_manually_configured_tls_port:
  common:
    redis_mode: replication
    redis_group_config:
      tls-port: 6390
      tls-cert-file: /etc/redis/tls/server.crt
      tls-key-file: /etc/redis/tls/server.key
      tls-ca-cert-file: /etc/redis/tls/ca.crt
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}

rejects_certificate_rotation_of_unknown_deployment:
  common: {redis_rotate_certificates: chache}
  hosts:
    a: {machine: 10.0.0.1, says: {redis_tls: both}}
    b: {machine: 10.0.0.2, says: {redis_deployment: plain}}
  errors:
    - [TLS_ROTATION_TARGET_UNKNOWN, redis_rotate_certificates, chache, cache]

rejects_conflicting_sentinel_tls_port:
  common: {redis_mode: sentinel, redis_tls: required, redis_password: long-enough-for-all}
  hosts:
    a: {machine: 10.0.0.1, says: {redis_tls_port: 27379}}
    b: {machine: 10.0.0.2, says: {redis_sentinel_tls_port: 26379}}
    c: {machine: 10.0.0.3}
  errors:
    - [REDIS_PORT_DUPLICATE, redis_tls_port, redis_sentinel_tls_port, [27379, a, 10.0.0.1], '[a]']
    - [REDIS_PORT_DUPLICATE, redis_sentinel_tls_port, redis_sentinel_port, [26379, b, 10.0.0.2], '[b]']

rejects_manual_tls_directives_with_redis_tls:
  hosts: {a: {says: {redis_tls: both, redis_config: {tls-port: 7000, tls-cert-file: /x, tls-protocols: TLSv1.3}}}}
  errors:
    - [REDIS_DIRECTIVE_MANAGED, tls-port, redis_config, redis_tls, both, 'redis_tls: off', '[a]']
    - [REDIS_DIRECTIVE_MANAGED, tls-cert-file, redis_config, redis_tls, both, 'redis_tls: off', '[a]']

rejects_relative_ca_directory:
  hosts:
    a: {says: {redis_ca_dir: pki/cache}}
    b: {says: {redis_ca_dir: ~/pki}}
    c: {says: {redis_ca_dir: ''}}
    d: {says: {redis_ca_dir: /srv/pki}}
  errors:
    - [VAR_INVALID_FORMAT, redis_ca_dir, '"{{ inventory_dir }}/.ca"', pki/cache, '[a]']
    - [VAR_INVALID_FORMAT, redis_ca_dir, '"{{ inventory_dir }}/.ca"', "'~/pki'", '[b]']
    - [VAR_INVALID_FORMAT, redis_ca_dir, '"{{ inventory_dir }}/.ca"', "''", '[c]']

rejects_tls_port_directive_equal_to_sentinel_port:
  common:
    redis_password: long.enough.for.all
    redis_mode: sentinel
    redis_group_config: {tls-port: 26379, tls-cert-file: /c, tls-key-file: /k, tls-ca-cert-file: /a}
  hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
  errors:
    - [REDIS_PORT_DUPLICATE, tls-port, redis_group_config, redis_sentinel_port, [26379, a, 10.0.0.1], '[a]']
    - [REDIS_PORT_DUPLICATE, tls-port, redis_group_config, redis_sentinel_port, [26379, b, 10.0.0.2], '[b]']
    - [REDIS_PORT_DUPLICATE, tls-port, redis_group_config, redis_sentinel_port, [26379, c, 10.0.0.3], '[c]']

rejects_tls_port_shared_by_two_instances:
  common: {redis_config: {tls-port: 6390, tls-cert-file: /c, tls-key-file: /k, tls-ca-cert-file: /a}}
  hosts:
    a: {machine: m}
    b: {machine: m, says: {redis_instance: two, redis_port: 6380}}
  errors:
    - [REDIS_PORT_DUPLICATE, tls-port, redis_config, [6390, a, m]]

rejects_tls_port_without_key_file:
  hosts: {a: {says: {redis_config: {tls-port: 6390, tls-cert-file: /etc/redis/tls/cert.pem, tls-ca-cert-dir: /etc/ssl/certs}}}}
  errors:
    - [TLS_DIRECTIVE_MISSING, tls-port, redis_config, tls-key-file, '[a]']

rejects_tls_replication_to_plaintext_port:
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

validates_certificate_authentication:
  # Users that authenticate by certificate need no password. An older server is rejected, unless its APT source is about to change.
  common: {redis_tls: required, redis_tls_clients: certificate}
  hosts:
    a: {says: {redis_users: [{name: cart, rules: +get}]}, facts: {packages: {redis-server: {version: '5:8.6.2-1'}}}}
    # The name exceeds the 64 characters of a certificate's common name.
    f:
      says:
        redis_deployment: f
        redis_users: [{name: an-application-with-a-name-that-is-longer-than-a-certificate-can-have, rules: +get}]
    b: {says: {redis_deployment: b, redis_users: [{name: cart, password: too-short}]}, facts: {offered: '5:7.0.15-1~deb12u1'}}
    c: {says: {redis_deployment: c}, facts: {offered: '5:7.0.15-1~deb12u1'}, observed: {differing_files: [/etc/apt/sources.list.d/cistern-redis.sources]}}
    d: {says: {redis_deployment: d, redis_tls_clients: mtls, redis_users: [{name: cart, rules: +get}]}}
    e: {says: {redis_deployment: e, redis_tls: 'off', redis_users: [{name: cart, rules: +get}]}}
  errors:
    - [ACL_USER_NAME_TOO_LONG, redis_users, an-application-with-a-name-that-is-longer-than-a-certificate-can-have, 64, '[f]']
    - [VAR_PASSWORD_TOO_SHORT, redis_users, cart, 9, 16, '[b]']
    - [TLS_CERT_LOGIN_UNSUPPORTED, redis_tls_clients, '8.6', 7.0.15, '[b]']
    - [ACL_PASSWORD_MISSING, redis_users, cart, '[d, e]']
  warnings:
    - [TLS_CLIENT_AUTH_INACTIVE, redis_tls_clients, redis_tls, 'redis_tls: required', '[e]']
