hosts:
  a: {machine: m, says: {redis_host_config: {maxmemory: 2gb}}, facts: {}}
  b: {machine: m, says: {redis_instance: two, redis_port: 6380, redis_host_config: {maxmemory: 2gb}}, facts: {}}
errors:
  - [REDIS_MEMORY_OVERCOMMITTED, maxmemory, redis_insufficient_memory_action, [m, 5324 MiB, 4096 MiB, warn]]
