hosts: {a: {says: {redis_bind: 127.0.0.1, redis_config: [maxmemory], redis_tune_kernel: maybe}}}
errors:
  - [VAR_WRONG_TYPE, redis_bind, 127.0.0.1, '[a]']
  - [VAR_WRONG_TYPE, redis_config, "['maxmemory']", '[a]']
  - [VAR_WRONG_TYPE, redis_tune_kernel, maybe, '[a]']
