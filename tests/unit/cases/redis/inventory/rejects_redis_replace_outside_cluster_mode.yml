common: {redis_mode: sentinel, redis_password: long.enough.for.all}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3, says: {redis_cluster_replaces: a}}}
errors:
  - [REDIS_REPLACE_NEEDS_CLUSTER, redis_cluster_replaces, redis_mode, cluster, cistern.core.redis_remove, '[c]']
