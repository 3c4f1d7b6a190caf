# Who is known by a certificate needs no password; a server that is older than such logins is named, and what comes from a source that
# a run has still to write is nobody's to judge.
common: {redis_tls: required, redis_tls_clients: certificate}
hosts:
  a: {says: {redis_users: [{name: cart, rules: +get}]}, facts: {packages: {redis-server: {version: '5:8.6.2-1'}}}}
  # a common name of 65 characters
  f:
    says:
      redis_deployment: f
      redis_users: [{name: an-application-with-a-name-that-is-longer-than-a-certificate-can-have, rules: +get}]
  b: {says: {redis_deployment: b, redis_users: [{name: cart, password: too-short}]}, facts: {offered: '5:7.0.15-1~deb12u1'}}
  c: {says: {redis_deployment: c}, facts: {offered: '5:7.0.15-1~deb12u1', differing_files: [/etc/apt/sources.list.d/cistern-redis.sources]}}
  d: {says: {redis_deployment: d, redis_tls_clients: both, redis_users: [{name: cart, rules: +get}]}}
  e: {says: {redis_deployment: e, redis_tls: 'off', redis_users: [{name: cart, rules: +get}]}}
errors:
  - >-
    redis_users: 'an-application-with-a-name-that-is-longer-than-a-certificate-can-have' is known by its certificate, whose name has 64
    characters at most; write a shorter one [f]
  - "redis_users: 'cart' has a password of 9 characters; write at least 16 [b]"
  - 'redis_tls_clients: certificates are logins from Redis 8.6 on, and the server is 7.0.15; write both [b]'
  - "redis_users: 'cart' has no password; write one into the vault, or state: absent [d, e]"
warnings:
  - 'redis_tls_clients: no client is asked for a certificate while redis_tls is off; write redis_tls: required, or leave this out [e]'
