# The primary's machine was rebuilt, and there are too few Sentinels for a failover.
deployment:
  is: {mode: sentinel, me: 10.0.0.1 6379}
  view:
    nodes: {10.0.0.1 6379: {is_reachable: false, error: it does not run}}
    sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master]}}
state:
  files: {/etc/redis/redis.conf: null}
  unit: {active: inactive, enabled: disabled, pid: 0, started: 0}
  on_disk: null
  replicaof: null
  running: null
  running_version: null
recovers_from: b
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_START, redis-server.service]
  - [UNIT_ENABLE, redis-server.service]
