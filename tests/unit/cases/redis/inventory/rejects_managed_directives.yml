hosts: {a: {says: {redis_config: {port: 7000}, redis_host_config: {requirepass: secret, user: [app on]}}}}
errors:
  - [REDIS_DIRECTIVE_MANAGED, port, redis_config, redis_port, '[a]']
  - [REDIS_DIRECTIVE_MANAGED, requirepass, redis_host_config, redis_password, '[a]']
  - [REDIS_DIRECTIVE_MANAGED, user, redis_host_config, redis_users, '[a]']
