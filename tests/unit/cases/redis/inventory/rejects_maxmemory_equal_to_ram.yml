hosts: {a: {machine: m, says: {redis_host_config: {maxmemory: 4gb}}, facts: {}}}
errors:
  - [REDIS_MAXMEMORY_EXCEEDS_RAM, maxmemory, [4096 MiB, m], '[a]']
