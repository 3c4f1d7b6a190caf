common:
  redis_password: long.enough.for.all
  redis_mode: sentinel
  redis_sentinel_config: {parallel-syncs: 1, down-after-milliseconds: 0, failover-timeout: true}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
errors:
  - [VAR_OUT_OF_RANGE, cache, redis_sentinel_config, down-after-milliseconds, [1, 0]]
  - [VAR_OUT_OF_RANGE, cache, redis_sentinel_config, failover-timeout, [1, 'True']]
