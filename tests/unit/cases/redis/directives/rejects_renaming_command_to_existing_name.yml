versions: ['7.0', '8.0']
config: {rename-command: [KEYS get]}
errors:
  - [REDIS_RENAME_NAME_TAKEN, rename-command, KEYS]
