# The operator set replica-priority 0. The switchover does not wait for that replica.
spec: {target: r2}
state: {nodes: {r3: {priority: 0}}}
steps:
  - [SWITCHOVER_PAUSE_WRITES, redis1]
  - [SWITCHOVER_WAIT_FOR_OFFSET, redis2]
  - [SWITCHOVER_START_FAILOVER, redis2]
  - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
  - SWITCHOVER_RESUME_WRITES
  - SWITCHOVER_WAIT_FOR_SYNC
