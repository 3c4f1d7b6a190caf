common: {redis_password: long.enough.for.all, redis_mode: sentinel, redis_sentinel_config: {down-after: 5, failover-timeout: soon}}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
errors:
  - [VAR_UNKNOWN_KEY, cache, redis_sentinel_config, down-after,
     'down-after-milliseconds, failover-timeout, parallel-syncs, master-reboot-down-after-period']
  - [VAR_OUT_OF_RANGE, cache, redis_sentinel_config, failover-timeout, [1, soon]]
