# The primary's machine was rebuilt, and the replicas are waiting for it.
deployment:
  is: {me: 10.0.0.1 6379}
  view:
    nodes:
      10.0.0.1 6379: {is_reachable: false}
      10.0.0.2 6379: {is_link_up: false}
      10.0.0.3 6379: {is_link_up: false}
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
