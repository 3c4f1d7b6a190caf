common: {redis_mode: replication}
hosts: {a: {machine: 10.0.0.1}}
warnings:
  - [REDIS_SINGLE_INSTANCE, cache, '[a]']
