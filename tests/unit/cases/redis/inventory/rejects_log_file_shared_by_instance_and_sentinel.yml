common: {redis_password: long.enough.for.all, redis_mode: sentinel}
hosts:
  a: {machine: 10.0.0.1, says: {redis_log_file: /var/log/redis/redis-sentinel.log}}
  b: {machine: 10.0.0.2}
  c: {machine: 10.0.0.3, says: {redis_sentinel_bind: [10.0.0.99], redis_port: 26379, redis_bind: [10.0.0.3]}}
errors:
  - [REDIS_PATH_DUPLICATE, redis_log_file, redis_sentinel_log_file, [/var/log/redis/redis-sentinel.log, a, 10.0.0.1], '[a]']
