# On Redis 6.0, paused writes would be acknowledged after the switchover.
state: {nodes: {r1: {version: 6.0.16}}}
steps:
  - [SWITCHOVER_REJECT_WRITES, redis1]
  - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
  - [SWITCHOVER_START_FAILOVER, [redis2, redis3]]
  - [SWITCHOVER_ATTACH_REPLICA, redis1]
  - SWITCHOVER_RESUME_WRITES
  - SWITCHOVER_WAIT_FOR_SYNC
