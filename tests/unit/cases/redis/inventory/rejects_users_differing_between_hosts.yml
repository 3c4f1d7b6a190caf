common: {redis_mode: replication}
hosts:
  a: {machine: 10.0.0.1, says: {redis_users: [{name: cart, rules: +get, password: sixteen-letters-1}]}}
  b: {machine: 10.0.0.2, says: {redis_users: [{name: cart, rules: +get, password: sixteen-letters-2}]}}
errors:
  - [VAR_DIFFERS_BETWEEN_HOSTS, cache, redis_users, group_vars]
