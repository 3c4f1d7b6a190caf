common: {redis_config: {unixsocket: /run/redis/redis.sock}}
hosts:
  a: {machine: m}
  b: {machine: m, says: {redis_instance: b, redis_port: 6380}}
errors:
  - [REDIS_PATH_DUPLICATE, unixsocket, redis_config, [/run/redis/redis.sock, a, m]]
