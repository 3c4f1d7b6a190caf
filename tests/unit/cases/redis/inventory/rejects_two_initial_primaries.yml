common: {redis_mode: replication}
hosts:
  a: {machine: 10.0.0.1, says: {redis_initial_primary: a}}
  b: {machine: 10.0.0.2, says: {redis_initial_primary: b}}
errors:
  - [VAR_DIFFERS_BETWEEN_HOSTS, cache, redis_initial_primary, group_vars]
