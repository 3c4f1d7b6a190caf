common: {redis_mode: replication, redis_bind: ['0.0.0.0']}
hosts:
  a: {says: {redis_flavor: valkey}, observed: {installed_flavor: valkey}}
  b: {facts: {offered: '5:7.0.15-1'}}
errors:
  - [REDIS_FLAVOR_INCOMPATIBLE, '[b]']
warnings:
  - [REDIS_FLAVOR_MIXED, cache]
