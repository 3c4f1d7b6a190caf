# Redis 8.0.2 exits with "Can't register file event for IO thread notifications".
versions: ['8.0']
config: {io-threads: 82, maxclients: 1}
errors:
  - [REDIS_MAXCLIENTS_TOO_LOW, maxclients, 182, 82, io-threads]
