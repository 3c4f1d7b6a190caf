hosts:
  a: {machine: m, says: {redis_memory_policy: warn, redis_host_config: {maxmemory: 2gb}}}
  b: {machine: m, says: {redis_memory_policy: warn, redis_instance: two, redis_port: 6380, redis_host_config: {maxmemory: 2gb}}, facts: {}}
  c: {machine: n, says: {redis_host_config: {maxmemory: 64gb}}}
warnings:
  - [REDIS_MEMORY_OVERCOMMITTED, maxmemory, redis_memory_policy, [m, 5324 MiB, 4096 MiB, warn], '[a, b]']
