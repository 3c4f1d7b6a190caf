hosts: {a: {says: {redis_flavor: valkey, redis_package_source: redis.io}}}
errors:
  - [REDIS_FLAVOR_UNAVAILABLE, redis_flavor, '[a]']
