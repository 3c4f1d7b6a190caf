# The initial primary is no longer the primary.
deployment:
  is: {initial: 10.0.0.3 6379}
  view: {nodes: {10.0.0.2 6379: {is_reachable: false}}}
state:
  files: {/etc/redis/redis.conf: null}
  unit: {active: inactive, enabled: disabled, pid: 0, started: 0}
  on_disk: null
  replicaof: null
  running: null
  running_version: null
steps:
  - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.1 6379]
  - [UNIT_START, redis-server.service]
  - [UNIT_ENABLE, redis-server.service]
