hosts: {a: {machine: m, says: {redis_host_config: {maxmemory: 8gb}}, facts: {}}}
errors:
  - [REDIS_MAXMEMORY_EXCEEDS_RAM, maxmemory, [8192 MiB, m, 4096 MiB], '[a]']
