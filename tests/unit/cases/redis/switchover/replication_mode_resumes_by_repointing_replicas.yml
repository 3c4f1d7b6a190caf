want: {target: r2, deployment: {mode: replication, sentinels: []}}
have:
  primary: r2
  sentinels: {}
  nodes:
    r1: {role: replica, of: r2, history: [b, a]}
    r2: {role: primary, of: null, history: [b, a]}
    r3: {of: r1}
steps:
  - [SWITCHOVER_ATTACH_REPLICA, [redis3, redis2]]
  - SWITCHOVER_WAIT_FOR_SYNC
