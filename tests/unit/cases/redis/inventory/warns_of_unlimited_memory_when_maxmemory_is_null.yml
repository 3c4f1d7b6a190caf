# null removes the baseline value.
hosts: {a: {machine: m, says: {redis_host_config: {maxmemory: null}}, facts: {}}}
warnings:
  - [REDIS_MAXMEMORY_UNLIMITED, maxmemory, 0, m, '[a]']
