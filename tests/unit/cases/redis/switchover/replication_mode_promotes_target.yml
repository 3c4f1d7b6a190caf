spec: {target: r3, deployment: {mode: replication, sentinels: []}}
steps:
  - [SWITCHOVER_PAUSE_WRITES, redis1]
  - [SWITCHOVER_WAIT_FOR_OFFSET, redis3]
  - [SWITCHOVER_PROMOTE_REPLICA, redis3]
  - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis3]]
  - [SWITCHOVER_ATTACH_REPLICA, [redis2, redis3]]
  - SWITCHOVER_RESUME_WRITES
  - SWITCHOVER_WAIT_FOR_SYNC
