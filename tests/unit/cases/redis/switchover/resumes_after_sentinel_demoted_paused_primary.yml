# The previous primary is now a replica, and lags because its write pause blocks replication.
want: {target: r3}
have:
  primary: r2
  nodes:
    r1: {role: replica, of: r2, history: [b, a], settings: {repl-ping-replica-period: 1000010}}
    r2: {role: primary, of: null, history: [b, a], offset: 9000000}
    r3: {of: r2, history: [b, a], offset: 9000000, priority: 10}
  sentinels: {s3: {primary: r2, knows: {r3: {flags: [slave]}}}}
steps:
  - [SWITCHOVER_RESTORE_SETTING, repl-ping-replica-period, redis1, 10]
  - SWITCHOVER_WAIT_FOR_SYNC
  - [SWITCHOVER_PAUSE_WRITES, redis2]
  - [SWITCHOVER_WAIT_FOR_OFFSET, [redis1, redis3]]
  - [SWITCHOVER_START_FAILOVER, redis3]
  - [SWITCHOVER_ATTACH_REPLICA, [redis2, redis3]]
  - SWITCHOVER_RESUME_WRITES
  - SWITCHOVER_WAIT_FOR_SYNC
