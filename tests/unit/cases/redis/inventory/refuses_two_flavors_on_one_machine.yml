hosts:
  a: {}
  b: {machine: a, says: {redis_flavor: valkey, redis_deployment: other, redis_instance: other, redis_port: 6380}}
errors:
  - [VAR_DIFFERS_BETWEEN_HOSTS, redis_flavor]
