hosts:
  a: {machine: m}
  b: {machine: m, origins: [redis_data_dir], says: {redis_instance: b, redis_port: 6380, redis_data_dir: /var/lib/redis}}
errors:
  - [REDIS_PATH_DUPLICATE, redis_data_dir, 'hosts.yml:1', [/var/lib/redis, a, m]]
