# without persistence its keys have to come back with it, else its replicas drop theirs
deployment: {is: {me: 10.0.0.1 6379}}
want: {force_restart: true}
have: {replicaof: '', keys: 7, running: {save: ''}, wanted: {save: ''}, on_disk: {save: ''}}
steps:
  - [UNIT_RESTART, redis-server.service]
snapshot: true
