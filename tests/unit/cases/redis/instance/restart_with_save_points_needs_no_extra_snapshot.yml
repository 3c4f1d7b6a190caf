want: {force_restart: true}
have: {keys: 5}
steps:
  - [UNIT_RESTART, redis-server.service]
