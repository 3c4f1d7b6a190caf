# The error gives the location of the explicit value, not of the default.
hosts:
  a: {machine: m, origins: [redis_port], says: {redis_port: 6379}}
  b: {machine: m, says: {redis_instance: two}}
errors:
  - [REDIS_PORT_DUPLICATE, redis_port, 'hosts.yml:1', [6379, b, m]]
