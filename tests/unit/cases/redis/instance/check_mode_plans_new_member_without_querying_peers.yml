# Peers cannot be queried from a host without Redis.
deployment: {}
state: {version: '', running: null, running_version: null, wanted: null, on_disk: null, replicaof: null, replication: null, decision: null,
        files: {/etc/redis/redis.conf: null}, unit: {load: not-found, active: inactive, enabled: ''}}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_START, redis-server.service]
  - [UNIT_ENABLE, redis-server.service]
