hosts:
  a: {machine: 10.0.0.1, says: {redis_failover_force: true}}
errors:
  - [VAR_REPLACED, redis_failover_force, cistern_confirm, '[a]']
