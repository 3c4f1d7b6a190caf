spec: {deployment: {mode: replication, sentinels: []}}
state: {nodes: {r2: {offset: 110, priority: 0}}}
steps:
  - [SWITCHOVER_PAUSE_WRITES, redis1]
  - [SWITCHOVER_WAIT_FOR_OFFSET, redis3]
  - [SWITCHOVER_PROMOTE_REPLICA, redis3]
  - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis3]]
  - [SWITCHOVER_ATTACH_REPLICA, [redis2, redis3]]
  - SWITCHOVER_RESUME_WRITES
  - SWITCHOVER_WAIT_FOR_SYNC
