common: {redis_mode: replication, redis_bind: ['0.0.0.0']}
hosts:
  a: {facts: {packages: {redis-server: {version: "5:7.0.15-1", hold: false}}}, observed: {installed_flavor: redis}}
  b: {says: {redis_flavor: valkey}, facts: {}}
warnings:
  - [REDIS_FLAVOR_MIXED, cache]
