# The syntax error takes precedence over the error that CONFIG is required.
hosts: {a: {says: {redis_config: {rename-command: [CONFIG]}}}}
errors:
  - [REDIS_RENAME_MALFORMED, rename-command, redis_config, "''", '[a]']
