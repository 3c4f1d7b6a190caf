keeps_sentinel_from_choosing_replica_that_cannot_save:
  state: {limits: {r2: {disk_error: aof_last_write_status}}}
  steps:
    - [SWITCHOVER_DEPRIORITIZE_REPLICA, [redis2, 1000100, redis3]]
    - SWITCHOVER_WAIT_FOR_PRIORITIES
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
    - [SWITCHOVER_START_FAILOVER, redis3]
    - [SWITCHOVER_ATTACH_REPLICA, redis1]
    - SWITCHOVER_RESUME_WRITES
    - [SWITCHOVER_ATTACH_REPLICA, redis2]
    - [SWITCHOVER_RESTORE_PRIORITY, redis2, 100]
    - SWITCHOVER_WAIT_FOR_SYNC

leaves_full_primary_if_all_replicas_are_full_too:
  state:
    limits:
      r1: &full {memory: 100, maxmemory: 100, can_evict: false}
      r2: *full
      r3: *full
  steps:
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
    - [SWITCHOVER_START_FAILOVER, [redis2, redis3]]
    - [SWITCHOVER_ATTACH_REPLICA, redis1]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC

refuses_full_target_if_another_replica_has_room:
  spec: {target: r2}
  state: {limits: {r1: *full, r2: *full}}
  refused:
    - [REDIS_REPLICA_LACKS_MEMORY, redis2]

refuses_when_no_replica_can_take_over:
  state: {nodes: {r2: {keys: 0}}, limits: {r3: {min_replicas: 3}}}
  refused:
    - [SWITCHOVER_NO_CANDIDATE, redis1, redis2, redis_switchover_to=redis3]
