hosts:
  a: {machine: m, says: {redis_bind: [10.0.0.1]}}
  b: {machine: m, says: {redis_instance: two, redis_bind: ['*']}}
  c: {machine: n, says: {redis_bind: ['-::']}}
  d: {machine: n, says: {redis_instance: two, redis_bind: [10.0.0.2]}}
errors:
  - [REDIS_PORT_DUPLICATE, redis_port, [6379, a, m], '[a, b]']
  - [REDIS_PORT_DUPLICATE, redis_port, [6379, c, n], '[c, d]']
