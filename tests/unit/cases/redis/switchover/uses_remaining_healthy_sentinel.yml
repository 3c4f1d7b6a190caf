state:
  sentinels: {s3: {is_reachable: false, error: no route, primary: null}}
  monitors: {s2: {is_tilted: true}}
steps:
  - [SWITCHOVER_PAUSE_WRITES, redis1]
  - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
  - [SWITCHOVER_START_FAILOVER, [redis2, redis3]]
  - [SWITCHOVER_ATTACH_REPLICA, redis1]
  - SWITCHOVER_RESUME_WRITES
  - SWITCHOVER_WAIT_FOR_SYNC
