versions: ['6.0', '8.0']
config: {rename-command: [KEYS a, KEYS b]}
errors:
  - [REDIS_RENAME_UNKNOWN_COMMAND, rename-command, KEYS]
