refuses_to_replace_dead_primary_with_older_replica:
  spec: {target: r2, deployment: {mode: replication, sentinels: []}}
  state: {nodes: {r1: {is_reachable: false, error: no route}, r2: {is_link_up: false}, r3: {is_link_up: false, offset: 110}}}
  refused:
    - [SWITCHOVER_TARGET_BEHIND, redis3, redis2]
    - [REDIS_PRIMARY_UNREACHABLE, redis1]

refuses_to_replace_dead_primary_without_confirmation:
  spec: {deployment: {mode: replication, sentinels: []}}
  state: {nodes: {r1: {is_reachable: false, error: no route}, r2: {is_link_up: false}, r3: {is_link_up: false, offset: 110}}}
  refused:
    - [REDIS_PRIMARY_UNREACHABLE, redis3, cistern_confirm=redis1]

refuses_to_replace_primary_whose_replica_is_connected:
  spec: {deployment: {mode: replication, sentinels: []}}
  state: {nodes: {r1: {is_reachable: false, error: no route}, r2: {is_link_up: false}, r3: {age: 1}}}
  refused:
    - [REDIS_PRIMARY_UNAVAILABLE, redis1, redis3]

replication_mode_prefers_highest_offset:
  spec: {deployment: {mode: replication, sentinels: []}}
  state: {nodes: {r3: {offset: 110}}}
  steps:
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, redis3]
    - [SWITCHOVER_PROMOTE_REPLICA, redis3]
    - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis3]]
    - [SWITCHOVER_ATTACH_REPLICA, [redis2, redis3]]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC

replication_mode_promotes_replica_directly:
  # Without Sentinel, Cistern changes the roles itself and demotes the previous primary before repointing other replicas.
  spec: {deployment: {mode: replication, sentinels: []}}
  steps:
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, redis2]
    - [SWITCHOVER_PROMOTE_REPLICA, redis2]
    - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
    - [SWITCHOVER_ATTACH_REPLICA, [redis3, redis2]]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC

replication_mode_promotes_target:
  spec: {target: r3, deployment: {mode: replication, sentinels: []}}
  steps:
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, redis3]
    - [SWITCHOVER_PROMOTE_REPLICA, redis3]
    - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis3]]
    - [SWITCHOVER_ATTACH_REPLICA, [redis2, redis3]]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC

replication_mode_refuses_promoted_replica_with_writes:
  # Its offset is lower than the primary's, but beyond the point at which it was promoted.
  spec: {deployment: {mode: replication}}
  state:
    nodes:
      r2: {role: primary, upstream: null, replication_id: b, previous_id: a, fork_offset: 51, offset: 80}
  refused:
    - [SWITCHOVER_INSTANCE_DIVERGED, redis2, redis1]

replication_mode_resumes_by_repointing_replicas:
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

replication_mode_reverts_interrupted_promotion_first:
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

replication_mode_skips_priority_zero_replica:
  spec: {deployment: {mode: replication, sentinels: []}}
  state: {nodes: {r2: {offset: 110, priority: 0}}}
  steps:
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, redis3]
    - [SWITCHOVER_PROMOTE_REPLICA, redis3]
    - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis3]]
    - [SWITCHOVER_ATTACH_REPLICA, [redis2, redis3]]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC
