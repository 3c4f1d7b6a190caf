hosts: {a: {says: {redis_bind: 127.0.0.1, redis_config: [maxmemory], redis_tune_kernel: maybe}}}
errors:
  - [VAR_WRONG_TYPE, redis_bind, '[a]']
  - [VAR_WRONG_TYPE, redis_config, '[a]']
  - [VAR_WRONG_TYPE, redis_tune_kernel, maybe, '[a]']
