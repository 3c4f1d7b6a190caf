spec: {force_restart: true}
state:
  wanted: {save: '', appendonly: 'yes'}
  on_disk: {save: '', appendonly: 'yes'}
  running: {save: '', appendonly: 'yes'}
  keys: 5
steps:
  - [UNIT_RESTART, redis-server.service]
