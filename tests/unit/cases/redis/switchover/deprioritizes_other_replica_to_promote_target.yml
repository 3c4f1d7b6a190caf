# Sentinel selects by priority, so the other replica's value is raised temporarily.
spec: {target: r2}
steps:
  - [SWITCHOVER_DEPRIORITIZE_REPLICA, [redis3, 1000100, redis2]]
  - SWITCHOVER_WAIT_FOR_PRIORITIES
  - [SWITCHOVER_PAUSE_WRITES, redis1]
  - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
  - [SWITCHOVER_START_FAILOVER, redis2]
  - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
  - SWITCHOVER_RESUME_WRITES
  - [SWITCHOVER_RESTORE_PRIORITY, redis3, 100]
  - SWITCHOVER_WAIT_FOR_SYNC
