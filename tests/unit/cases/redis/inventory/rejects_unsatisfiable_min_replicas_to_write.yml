common: {redis_mode: replication, redis_group_config: {min-replicas-to-write: 3}}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
errors:
  - [REDIS_MIN_REPLICAS_UNSATISFIABLE, cache, min-replicas-to-write, [3, 2]]
