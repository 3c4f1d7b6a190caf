hosts:
  a: {machine: m}
  b: {machine: m, says: {redis_instance: appendonlydir, redis_port: 6380}}
errors:
  - [REDIS_PATH_DUPLICATE, redis_data_dir, appenddirname, [/var/lib/redis/appendonlydir, a, m]]
