deployment:
  is: {mode: sentinel}
  view:
    nodes: {10.0.0.2 6379: {is_reachable: false, error: it does not run}}
    sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.9 6379, replicas: [], flags: [master]}}
state:
  files: {/etc/redis/redis.conf: null}
  unit: {active: inactive, enabled: disabled, pid: 0, started: 0}
  on_disk: null
  replicaof: null
  running: null
  running_version: null
refused: [REDIS_PRIMARY_UNKNOWN, cache]
