hosts: {a: {machine: m, says: {redis_host_config: {maxmemory: much}}, facts: {}}}
errors:
  - [VAR_INVALID_SIZE, maxmemory, redis_host_config, 256mb, much, '[a]']
warnings:
  - [REDIS_MAXMEMORY_UNLIMITED, maxmemory, 0, m, '[a]']
