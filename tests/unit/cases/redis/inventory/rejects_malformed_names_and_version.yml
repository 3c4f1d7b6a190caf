hosts: {a: {says: {redis_instance: Two, redis_deployment: a b, redis_version: newest, redis_bind: []}}}
errors:
  - [VAR_INVALID_FORMAT, redis_instance, Two, '[a]']
  - [VAR_INVALID_FORMAT, redis_deployment, "'a b'", '[a]']
  - [VAR_INVALID_FORMAT, redis_version, '"7.0"', '"7.0.15"', newest, '[a]']
  - [VAR_EMPTY, redis_bind, '[a]']
