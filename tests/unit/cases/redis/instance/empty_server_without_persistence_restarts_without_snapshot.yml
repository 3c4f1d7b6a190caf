spec: {force_restart: true}
state: {wanted: {save: ''}, on_disk: {save: ''}, running: {save: ''}}
steps:
  - [UNIT_RESTART, redis-server.service]
