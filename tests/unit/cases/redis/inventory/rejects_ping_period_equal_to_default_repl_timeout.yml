common: {redis_mode: replication, redis_group_config: {repl-ping-replica-period: 60}}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
errors:
  - [REDIS_REPL_TIMEOUT_SHORT, cache, repl-timeout, 60, repl-ping-replica-period]
