# The target is already the primary.
spec: {target: r2}
state:
  decision: {primary: r2}
  nodes:
    r1: {offset: 90}
    r2: {role: primary, upstream: null, replication_id: b, previous_id: a}
    r3: {upstream: r2, replication_id: b, previous_id: a, priority: 1000100}
  settings: {r1: {repl-ping-replica-period: 1000010}}
steps:
  - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
  - [SWITCHOVER_RESTORE_SETTING, repl-ping-replica-period, redis1, 10]
  - [SWITCHOVER_RESTORE_PRIORITY, redis3, 100]
  - SWITCHOVER_WAIT_FOR_SYNC
