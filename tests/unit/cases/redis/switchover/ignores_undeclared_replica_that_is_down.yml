# Sentinel does not promote a replica that is down.
state: {monitors: {s3: {replicas: {192.0.2.99 6379: {priority: 100, age: 500, flags: [slave, s_down]}}}}}
steps:
  - [SWITCHOVER_PAUSE_WRITES, redis1]
  - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
  - [SWITCHOVER_START_FAILOVER, [redis2, redis3]]
  - [SWITCHOVER_ATTACH_REPLICA, redis1]
  - SWITCHOVER_RESUME_WRITES
  - SWITCHOVER_WAIT_FOR_SYNC
