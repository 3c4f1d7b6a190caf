hosts:
  a: {machine: m, says: {redis_memory_headroom_percent: 0, redis_host_config: {maxmemory: 3gb}}, facts: {}}
  b: {machine: m, says: {redis_instance: two, redis_port: 6380, redis_memory_headroom_percent: 100, redis_host_config: {maxmemory: 512mb}}}
