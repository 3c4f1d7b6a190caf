spec: {target: r2, deployment: {mode: replication, sentinels: []}}
state: {nodes: {r3: {is_reachable: false, error: no route}}}
steps:
  - [SWITCHOVER_PAUSE_WRITES, redis1]
  - [SWITCHOVER_WAIT_FOR_OFFSET, redis2]
  - [SWITCHOVER_PROMOTE_REPLICA, redis2]
  - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
  - SWITCHOVER_RESUME_WRITES
  - SWITCHOVER_WAIT_FOR_SYNC
