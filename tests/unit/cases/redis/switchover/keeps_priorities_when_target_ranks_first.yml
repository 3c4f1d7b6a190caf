spec: {target: r2}
state: {nodes: {r2: {priority: 10}}}
steps:
  - [SWITCHOVER_PAUSE_WRITES, redis1]
  - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
  - [SWITCHOVER_START_FAILOVER, redis2]
  - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
  - SWITCHOVER_RESUME_WRITES
  - SWITCHOVER_WAIT_FOR_SYNC
