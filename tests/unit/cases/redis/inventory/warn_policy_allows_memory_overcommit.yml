hosts:
  a: {machine: m, says: {redis_insufficient_memory_action: warn, redis_host_config: {maxmemory: 4000mb}}, facts: {}}
warnings:
  - [REDIS_MEMORY_OVERCOMMITTED, maxmemory, redis_insufficient_memory_action, [m, 5200 MiB, 4096 MiB, warn], '[a]']
