spec: {target: r2, deployment: {mode: replication, sentinels: []}}
state:
  decision: {primary: r2}
  nodes:
    r1: {role: replica, upstream: r2, replication_id: b, previous_id: a}
    r2: {role: primary, upstream: null, replication_id: b, previous_id: a}
    r3: {upstream: r1}
steps:
  - [SWITCHOVER_ATTACH_REPLICA, [redis3, redis2]]
  - SWITCHOVER_WAIT_FOR_SYNC
