hosts:
  a: {machine: m, says: {redis_data_dir: /srv/redis}}
  b: {machine: m, says: {redis_instance: b, redis_port: 6380, redis_data_dir: //srv/x/..//redis/}}
  c: {machine: other, says: {redis_data_dir: /srv/redis}}
errors:
  - [REDIS_PATH_DUPLICATE, redis_data_dir, [/srv/redis, a, m], '[a, b]']
