common: {redis_mode: replication, redis_group_config: {rename-command: ['FLUSHALL ""', 'psync x']}}
hosts: {a: {machine: 10.0.0.1}, b: {machine: 10.0.0.2}}
errors:
  - [REDIS_RENAME_REQUIRED_COMMAND, rename-command, redis_group_config, replication, PSYNC]
