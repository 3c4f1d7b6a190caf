# The target is already the primary.
want: {target: r2}
have:
  primary: r2
  nodes:
    r1: {offset: 90, settings: {repl-ping-replica-period: 1000010}}
    r2: {role: primary, of: null, history: [b, a]}
    r3: {of: r2, history: [b, a], priority: 1000100}
steps:
  - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
  - [SWITCHOVER_RESTORE_SETTING, repl-ping-replica-period, redis1, 10]
  - [SWITCHOVER_RESTORE_PRIORITY, redis3, 100]
  - SWITCHOVER_WAIT_FOR_SYNC
