common: {redis_mode: replication, redis_bind: ['0.0.0.0']}
hosts:
  a: {facts: {packages: {redis-server: {version: "5:8.0.2-3", hold: false}}}, observed: {installed_flavor: redis}}
  b: {says: {redis_flavor: valkey}, facts: {}}
errors:
  - [REDIS_FLAVOR_INCOMPATIBLE, 8.0.2, '[a]']
warnings:
  - [REDIS_FLAVOR_MIXED, cache]
