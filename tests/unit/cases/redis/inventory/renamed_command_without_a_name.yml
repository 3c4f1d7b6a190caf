# what is wrong with the line comes first
hosts: {a: {says: {redis_config: {rename-command: [CONFIG]}}}}
errors:
  - [REDIS_RENAME_MALFORMED, rename-command, redis_config, "''", '[a]']
