hosts: {a: {machine: m, says: {redis_host_config: {maxmemory: 0}}, facts: {}}}
warnings:
  - [REDIS_MAXMEMORY_UNLIMITED, maxmemory, 0, m, '[a]']
