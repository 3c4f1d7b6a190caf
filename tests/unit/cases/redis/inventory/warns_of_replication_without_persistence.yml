common: {redis_mode: replication, redis_group_config: {save: []}}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
warnings:
  - [REDIS_PERSISTENCE_DISABLED, cache, appendonly, down-after-milliseconds]
