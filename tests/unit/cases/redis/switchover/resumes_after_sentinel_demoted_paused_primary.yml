# The previous primary is now a replica, and lags because its write pause blocks replication.
spec: {target: r3}
state:
  decision: {primary: r2}
  nodes:
    r1: {role: replica, upstream: r2, replication_id: b, previous_id: a}
    r2: {role: primary, upstream: null, replication_id: b, previous_id: a, offset: 9000000}
    r3: {upstream: r2, replication_id: b, previous_id: a, offset: 9000000, priority: 10}
  settings: {r1: {repl-ping-replica-period: 1000010}}
  sentinels: {s3: {primary: r2}}
  monitors: {s3: {replicas: {r3: {flags: [slave]}}}}
steps:
  - [SWITCHOVER_RESTORE_SETTING, repl-ping-replica-period, redis1, 10]
  - SWITCHOVER_WAIT_FOR_SYNC
  - [SWITCHOVER_PAUSE_WRITES, redis2]
  - [SWITCHOVER_WAIT_FOR_OFFSET, [redis1, redis3]]
  - [SWITCHOVER_START_FAILOVER, redis3]
  - [SWITCHOVER_ATTACH_REPLICA, [redis2, redis3]]
  - SWITCHOVER_RESUME_WRITES
  - SWITCHOVER_WAIT_FOR_SYNC
