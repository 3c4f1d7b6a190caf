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
