hosts:
  a: {machine: m}
  b: {machine: m, says: {redis_instance: two}}
errors:
  - [REDIS_PORT_DUPLICATE, redis_port, [6379, a, m]]
