common: {redis_config: {unixsocket: /run/redis/redis.sock, aclfile: /etc/redis/users.acl}}
hosts:
  a: {machine: m}
  b: {machine: m, says: {redis_instance: b, redis_port: 6380, redis_log_file: /var/log/redis/redis-server.log}}
errors:
  - [REDIS_PATH_DUPLICATE, redis_log_file, [/var/log/redis/redis-server.log, a, m]]
  - [REDIS_PATH_DUPLICATE, unixsocket, redis_config, [/run/redis/redis.sock, a, m]]
  - [REDIS_PATH_DUPLICATE, aclfile, redis_config, [/etc/redis/users.acl, a, m]]
