spec: {target: r1, deployment: {mode: replication, sentinels: []}}
state: {nodes: {r2: {role: primary, upstream: null, offset: 100, replication_id: b, previous_id: a}}}
steps:
  - [SWITCHOVER_ATTACH_REPLICA, [redis2, redis1]]
  - SWITCHOVER_WAIT_FOR_SYNC
