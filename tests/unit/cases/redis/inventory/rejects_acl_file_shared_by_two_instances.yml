common: {redis_config: {aclfile: /etc/redis/users.acl}}
hosts:
  a: {machine: m}
  b: {machine: m, says: {redis_instance: b, redis_port: 6380}}
errors:
  - [REDIS_PATH_DUPLICATE, aclfile, redis_config, [/etc/redis/users.acl, a, m]]
