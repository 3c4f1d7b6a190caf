want: {force_restart: true}
have: {wanted: {save: ''}, on_disk: {save: ''}, running: {save: ''}}
steps:
  - [UNIT_RESTART, redis-server.service]
