# redis2 was promoted but has no replicas, so it is demoted before the switchover starts over.
spec: {target: r2, deployment: {mode: replication, sentinels: []}}
state: {nodes: {r2: {role: primary, upstream: null, offset: 90, replication_id: b, previous_id: a}}}
steps:
  - [SWITCHOVER_ATTACH_REPLICA, [redis2, redis1]]
  - SWITCHOVER_WAIT_FOR_SYNC
  - [SWITCHOVER_PAUSE_WRITES, redis1]
  - [SWITCHOVER_WAIT_FOR_OFFSET, redis2]
  - [SWITCHOVER_PROMOTE_REPLICA, redis2]
  - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
  - [SWITCHOVER_ATTACH_REPLICA, [redis3, redis2]]
  - SWITCHOVER_RESUME_WRITES
  - SWITCHOVER_WAIT_FOR_SYNC
