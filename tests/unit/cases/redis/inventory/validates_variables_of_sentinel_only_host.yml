hosts:
  a: {machine: 10.0.0.1, says: {redis_mode: sentinel, redis_password: long.enough.for.all}}
  b: {machine: 10.0.0.2, says: {redis_mode: sentinel, redis_password: long.enough.for.all}}
  c: {machine: 10.0.0.3, says: {redis_mode: sentinel, redis_password: long.enough.for.all, redis_portt: 6380}}
sentinel_hosts:
  a: null
  c: null
  d: {machine: 10.0.0.4, says: {redis_password: long.enough.for.all, redis_confg: {}, redis_sentinel_port: many}}
errors:
  - [VAR_WRONG_TYPE, redis_sentinel_port, many, '[d]']
  - [VAR_UNKNOWN, redis_confg, redis_config, '[d]']
  - [VAR_UNKNOWN, redis_portt, redis_port, '[c]']
