# It resynchronizes from its primary.
deployment: {}
spec: {force_restart: true}
state: {keys: 7, running: {save: ''}, wanted: {save: ''}, on_disk: {save: ''}}
steps:
  - [UNIT_RESTART, redis-server.service]
