# The previous run was interrupted before writes were paused.
spec: {target: r2}
state: {nodes: {r3: {priority: 1000100}}}
steps:
  - [SWITCHOVER_RESTORE_PRIORITY, redis3, 100]
  - [SWITCHOVER_DEPRIORITIZE_REPLICA, [redis3, 1000100, redis2]]
  - SWITCHOVER_WAIT_FOR_PRIORITIES
  - [SWITCHOVER_PAUSE_WRITES, redis1]
  - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
  - [SWITCHOVER_START_FAILOVER, redis2]
  - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
  - SWITCHOVER_RESUME_WRITES
  - [SWITCHOVER_RESTORE_PRIORITY, redis3, 100]
  - SWITCHOVER_WAIT_FOR_SYNC
