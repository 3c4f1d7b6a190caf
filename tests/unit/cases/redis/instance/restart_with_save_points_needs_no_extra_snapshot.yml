spec: {force_restart: true}
state: {keys: 5}
steps:
  - [UNIT_RESTART, redis-server.service]
