# Without Sentinel, Cistern changes the roles itself and demotes the previous primary before repointing other replicas.
spec: {deployment: {mode: replication, sentinels: []}}
steps:
  - [SWITCHOVER_PAUSE_WRITES, redis1]
  - [SWITCHOVER_WAIT_FOR_OFFSET, redis2]
  - [SWITCHOVER_PROMOTE_REPLICA, redis2]
  - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
  - [SWITCHOVER_ATTACH_REPLICA, [redis3, redis2]]
  - SWITCHOVER_RESUME_WRITES
  - SWITCHOVER_WAIT_FOR_SYNC
