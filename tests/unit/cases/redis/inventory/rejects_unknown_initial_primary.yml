common: {redis_mode: replication, redis_initial_primary: d}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
errors:
  - [REDIS_INITIAL_PRIMARY_UNKNOWN, cache, redis_initial_primary, d]
