hosts:
  a: {machine: m, says: {redis_memory_policy: warn, redis_host_config: {maxmemory: 4000mb}}, facts: {}}
warnings:
  - [REDIS_MEMORY_OVERCOMMITTED, maxmemory, redis_memory_policy, [m, 5200 MiB, 4096 MiB, warn], '[a]']
