common: {redis_rotate_certificates: chache}
hosts:
  a: {machine: 10.0.0.1, says: {redis_tls: both}}
  b: {machine: 10.0.0.2, says: {redis_deployment: plain}}
errors:
  - [TLS_ROTATION_TARGET_UNKNOWN, redis_rotate_certificates, chache, cache]
