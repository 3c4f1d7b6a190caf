common: {redis_rotate_certificates: cache}
hosts:
  a: {machine: 10.0.0.1, says: {redis_tls: both}}
  b: {machine: 10.0.0.2, says: {redis_deployment: plain}}
