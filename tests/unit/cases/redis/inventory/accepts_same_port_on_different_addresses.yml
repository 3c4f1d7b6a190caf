hosts:
  a: {machine: m, says: {redis_bind: [10.0.0.1]}}
  b: {machine: m, says: {redis_instance: two, redis_bind: [10.0.0.2]}}
