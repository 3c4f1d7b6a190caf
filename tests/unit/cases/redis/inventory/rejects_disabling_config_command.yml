hosts: {a: {says: {redis_config: {rename-command: ['CONFIG ""']}}}}
errors:
  - [REDIS_RENAME_REQUIRED_COMMAND, rename-command, redis_config, CONFIG, '[a]']
