common: {redis_password: long.enough.for.all, redis_mode: sentinel, redis_group_config: {rename-command: 'SLAVEOF ""'}}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}, c: {machine: 10.0.0.3}}
errors:
  - [REDIS_RENAME_REQUIRED_COMMAND, rename-command, redis_group_config, Sentinel, SLAVEOF]
