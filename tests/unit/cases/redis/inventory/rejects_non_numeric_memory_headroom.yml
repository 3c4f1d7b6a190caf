# The memory check falls back to the default headroom.
hosts: {a: {machine: m, says: {redis_memory_headroom_percent: much, redis_host_config: {maxmemory: 3150mb}}, facts: {}}}
errors:
  - [VAR_WRONG_TYPE, redis_memory_headroom_percent, much, '[a]']
