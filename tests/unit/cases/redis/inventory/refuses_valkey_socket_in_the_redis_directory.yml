hosts: {a: {says: {redis_flavor: valkey, redis_config: {unixsocket: /run/redis/redis.sock}}}}
errors:
  - [REDIS_PATH_OUTSIDE_SANDBOX, unixsocket, '[a]']
