want: {target: r1, deployment: {mode: replication, sentinels: []}}
have: {sentinels: {}, nodes: {r2: {role: primary, of: null, offset: 100, history: [b, a]}}}
steps:
  - [SWITCHOVER_ATTACH_REPLICA, [redis2, redis1]]
  - SWITCHOVER_WAIT_FOR_SYNC
