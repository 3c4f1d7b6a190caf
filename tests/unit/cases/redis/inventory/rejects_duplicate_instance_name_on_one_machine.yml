hosts:
  a: {machine: m}
  b: {machine: m, says: {redis_port: 6380}}
  c: {}
errors:
  - [REDIS_INSTANCE_NAME_DUPLICATE, redis_instance, "''", m, '[a, b]']
