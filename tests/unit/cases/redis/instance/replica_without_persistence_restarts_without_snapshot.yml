# It resynchronizes from its primary.
deployment: {}
want: {force_restart: true}
have: {keys: 7, running: {save: ''}, wanted: {save: ''}, on_disk: {save: ''}}
steps:
  - [UNIT_RESTART, redis-server.service]
