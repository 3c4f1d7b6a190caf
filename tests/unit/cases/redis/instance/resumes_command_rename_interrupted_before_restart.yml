state: {wanted: {rename-command: get set}, on_disk: {rename-command: get set}}
steps:
  - [UNIT_RESTART, redis-server.service, rename-command]
