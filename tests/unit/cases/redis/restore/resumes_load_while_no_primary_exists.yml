# The run was interrupted during the load, so redis1 still replicates a temporary server that has stopped.
have:
  primary: null
  settled: false
  reason: {code: SENTINEL_PROMOTION_PENDING, problem: 'the Sentinels of cache name redis1, which is not primary yet'}
  nodes: {r1: {role: replica, upstream: 127.0.0.1 40001, is_link_up: false}, r2: {is_link_up: false}}
  settings: {min-replicas-to-write: '1000001'}
  down_after: {s1: 1000005000, s2: 1000005000, s3: 1000005000}
  journal: {snapshot: 3810fb4c, rollback_backup: 4e00c3e7}
steps:
  - [RESTORE_FETCH, 3810fb4c, 7, redis1]
  - [RESTORE_LOAD, 3810fb4c, 7, redis1]
  - [RESTORE_WAIT_FOR_REPLICAS, redis2, redis3]
  - [RESTORE_VERIFY, redis1, redis2, redis3]
  - [RESTORE_ALLOW_WRITES, redis1]
  - [RESTORE_RESUME_FAILOVER, redis1]
  - [RESTORE_RESUME_FAILOVER, redis2]
  - [RESTORE_RESUME_FAILOVER, redis3]
