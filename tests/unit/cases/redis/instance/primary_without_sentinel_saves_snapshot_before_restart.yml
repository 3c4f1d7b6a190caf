# Without persistence it would restart empty, and its replicas would drop their keys.
deployment: {is: {me: 10.0.0.1 6379}}
spec: {force_restart: true}
state: {replicaof: '', keys: 7, running: {save: ''}, wanted: {save: ''}, on_disk: {save: ''}}
steps:
  - [UNIT_RESTART, redis-server.service]
snapshot: true
