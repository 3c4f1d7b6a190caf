have: {sentinels: {s3: {answers: false, why: no route, primary: null}, s2: {tilt: true}}}
steps:
  - [SWITCHOVER_PAUSE_WRITES, redis1]
  - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
  - [SWITCHOVER_START_FAILOVER, [redis2, redis3]]
  - [SWITCHOVER_ATTACH_REPLICA, redis1]
  - SWITCHOVER_RESUME_WRITES
  - SWITCHOVER_WAIT_FOR_SYNC
