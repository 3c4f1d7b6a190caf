common: {redis_mode: cluster, redis_password: long.enough.for.all}
hosts: {a: {machine: 10.0.0.1, says: {redis_mode: standalone}}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
errors:
  - [VAR_DIFFERS_BETWEEN_HOSTS, cache, redis_mode, group_vars]
