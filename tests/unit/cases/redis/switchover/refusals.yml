refuses_disconnected_replica:
  state: {nodes: {r3: {is_link_up: false}}}
  refused:
    - [REDIS_REPLICA_LINK_DOWN, [redis3, redis1]]

refuses_during_failover:
  state:
    decision: {primary: null, settled: false, reason: {code: SENTINEL_FAILOVER_IN_PROGRESS, problem: cache}}
  refused:
    - [SENTINEL_FAILOVER_IN_PROGRESS, cache]

refuses_emptied_candidate:
  spec: {target: r3}
  state: {nodes: {r3: {keys: 0}}}
  refused:
    - [REDIS_REPLICA_LACKS_KEYS, redis3, 1000]

refuses_lagging_replica:
  state: {nodes: {r1: {offset: 9000000}, r2: {offset: 9000000}}}
  refused:
    - [REDIS_REPLICA_LAGGING, [redis3, 8.6 MiB, redis1]]

refuses_primary_missing_from_inventory:
  state:
    decision: {primary: 192.0.2.99 6379, reason: {code: SENTINEL_PRIMARY_NOT_IN_INVENTORY, problem: 'cache: 192.0.2.99 6379'}}
  refused:
    - [SENTINEL_PRIMARY_NOT_IN_INVENTORY, cache, 192.0.2.99 6379]

refuses_second_primary_with_empty_previous_replication_id:
  state:
    nodes:
      r3: {role: primary, upstream: null, offset: 0, replication_id: z, previous_id: '0000000000000000000000000000000000000000'}
  refused:
    - [SWITCHOVER_INSTANCE_DIVERGED, [redis3, redis1]]

refuses_second_primary_with_other_replication_id:
  state: {nodes: {r3: {role: primary, upstream: null, offset: 0, replication_id: z, previous_id: null}}}
  refused:
    - [SWITCHOVER_INSTANCE_DIVERGED, [redis3, redis1]]

refuses_second_primary_with_own_writes:
  # An instance ahead of the primary has accepted writes, which must not be discarded.
  state: {nodes: {r3: {role: primary, upstream: null, offset: 150}}}
  refused:
    - [SWITCHOVER_INSTANCE_DIVERGED, [redis3, redis1]]

refuses_target_with_priority_zero:
  spec: {target: r2}
  state: {nodes: {r2: {priority: 0}}}
  refused:
    - [SWITCHOVER_TARGET_PRIORITY_ZERO, redis2]

refuses_two_primaries:
  state:
    decision: {primary: null, reason: {code: REDIS_MULTIPLE_PRIMARIES, problem: 'cache: redis1 and redis2'}}
  refused:
    - [REDIS_MULTIPLE_PRIMARIES, cache, redis1, redis2]

refuses_unknown_target:
  spec: {target: 192.0.2.99 6379}
  refused:
    - [SWITCHOVER_UNKNOWN_TARGET, 192.0.2.99 6379, cache, [redis1, redis2, redis3]]

refuses_when_all_sentinels_are_in_tilt_mode:
  state: {monitors: {s1: {is_tilted: true}, s2: {is_tilted: true}, s3: {is_tilted: true}}}
  refused:
    - SWITCHOVER_NO_USABLE_SENTINEL
    - [SENTINEL_TILT_MODE, redis3]
    - [SENTINEL_TILT_MODE, redis2]
    - [SENTINEL_TILT_MODE, redis1]

refuses_when_sentinels_cannot_reach_target:
  spec: {target: r2}
  state:
    monitors:
      s1: {replicas: {r2: {flags: [s_down, slave]}}}
      s2: {replicas: {r2: {flags: [slave, disconnected]}}}
      s3: {replicas: {r2: null}}
  refused:
    - SWITCHOVER_NO_USABLE_SENTINEL
    - [SENTINEL_REPLICA_UNREACHABLE, redis3, redis2]
    - [SENTINEL_REPLICA_UNREACHABLE, redis2, redis2]
    - [SENTINEL_REPLICA_UNREACHABLE, redis1, redis2]

waits_while_sentinels_list_the_temporary_priority_of_a_restarted_replica:
  spec: {target: r2}
  state:
    monitors:
      s1: {replicas: {r2: {priority: 0}}}
      s2: {replicas: {r2: {priority: 0}}}
      s3: {replicas: {r2: {priority: 0}}}
  refused:
    - SWITCHOVER_NO_USABLE_SENTINEL
    - [SWITCHOVER_PRIORITY_TIMEOUT, redis3, redis2]
    - [SWITCHOVER_PRIORITY_TIMEOUT, redis2, redis2]
    - [SWITCHOVER_PRIORITY_TIMEOUT, redis1, redis2]

refuses_when_sentinels_know_undeclared_replica:
  # Any Sentinel could promote it, and the switchover cannot wait for it to catch up.
  state:
    monitors:
      s1: {replicas: {192.0.2.99 6379: {priority: 100, age: 500, flags: [slave]}}}
      s2: {replicas: {192.0.2.99 6379: {priority: 100, age: 500, flags: [slave]}}}
      s3: {replicas: {192.0.2.99 6379: {priority: 100, age: 500, flags: [slave]}}}
  refused:
    - SWITCHOVER_NO_USABLE_SENTINEL
    - [SENTINEL_UNKNOWN_REPLICA, redis3, 192.0.2.99 6379]
    - [SENTINEL_UNKNOWN_REPLICA, redis2, 192.0.2.99 6379]
    - [SENTINEL_UNKNOWN_REPLICA, redis1, 192.0.2.99 6379]

refuses_while_primary_is_down:
  state: {nodes: {r1: {is_reachable: false, error: no route}}}
  refused:
    - [REDIS_PRIMARY_UNAVAILABLE, redis1]

refuses_while_replica_is_down:
  spec: {target: r3}
  state: {nodes: {r3: {is_reachable: false, error: no route}}}
  refused:
    - [REDIS_REPLICA_UNREACHABLE, redis3, no route]

refuses_while_replica_is_loading:
  state: {nodes: {r3: {is_loading: true}}}
  refused:
    - [REDIS_REPLICA_LOADING, redis3]

refuses_without_promotable_replica:
  state: {nodes: {r2: {priority: 0}, r3: {priority: 0}}}
  refused:
    - [SWITCHOVER_NO_CANDIDATE, cache]

refuses_without_sentinel_quorum:
  state:
    sentinels:
      s1: {quorum_error: NOQUORUM 1 usable}
      s2: {is_reachable: false, error: no route}
      s3: {primary: null}
  refused:
    - SWITCHOVER_NO_USABLE_SENTINEL
    - [SENTINEL_MONITOR_MISSING, redis3, cache]
    - [SENTINEL_UNREACHABLE, redis2, no route]
    - [SENTINEL_NO_QUORUM, redis1, NOQUORUM 1 usable]
