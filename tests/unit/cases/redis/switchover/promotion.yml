demotes_second_primary_without_own_writes:
  spec: {target: r1, deployment: {mode: replication, sentinels: []}}
  state: {nodes: {r2: {role: primary, upstream: null, offset: 100, replication_id: b, previous_id: a}}}
  steps:
    - [SWITCHOVER_ATTACH_REPLICA, [redis2, redis1]]
    - SWITCHOVER_WAIT_FOR_SYNC

deprioritizes_other_replica_to_promote_target:
  # Sentinel selects by priority, so the other replica's value is raised temporarily.
  spec: {target: r2}
  steps:
    - [SWITCHOVER_DEPRIORITIZE_REPLICA, [redis3, 1000100, redis2]]
    - SWITCHOVER_WAIT_FOR_PRIORITIES
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
    - [SWITCHOVER_START_FAILOVER, redis2]
    - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
    - SWITCHOVER_RESUME_WRITES
    - [SWITCHOVER_RESTORE_PRIORITY, redis3, 100]
    - SWITCHOVER_WAIT_FOR_SYNC

finishes_cleanup_interrupted_after_failover:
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

ignores_undeclared_replica_that_is_down:
  # Sentinel does not promote a replica that is down.
  state: {monitors: {s3: {replicas: {192.0.2.99 6379: {priority: 100, age: 500, flags: [slave, s_down]}}}}}
  steps:
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
    - [SWITCHOVER_START_FAILOVER, [redis2, redis3]]
    - [SWITCHOVER_ATTACH_REPLICA, redis1]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC

keeps_priorities_when_target_ranks_first:
  spec: {target: r2}
  state: {nodes: {r2: {priority: 10}}}
  steps:
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
    - [SWITCHOVER_START_FAILOVER, redis2]
    - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC

keeps_priority_of_replica_ranked_just_after_target:
  # Only replicas ranked before or equal to the target are deprioritized.
  spec: {target: r2, deployment: {mode: sentinel}}
  state: {nodes: {r2: {priority: 99}}}
  steps:
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
    - [SWITCHOVER_START_FAILOVER, redis2]
    - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC

leaves_priority_zero_replica_unchanged:
  # The operator set replica-priority 0. The switchover does not wait for that replica.
  spec: {target: r2}
  state: {nodes: {r3: {priority: 0}}}
  steps:
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, redis2]
    - [SWITCHOVER_START_FAILOVER, redis2]
    - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC

lets_sentinel_choose_replica_by_default:
  steps:
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
    - [SWITCHOVER_START_FAILOVER, [redis2, redis3]]
    - [SWITCHOVER_ATTACH_REPLICA, redis1]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC

prefers_replica_with_highest_offset:
  state: {nodes: {r3: {offset: 110}}}
  steps:
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
    - [SWITCHOVER_START_FAILOVER, [redis3, redis2]]
    - [SWITCHOVER_ATTACH_REPLICA, redis1]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC

prefers_replica_with_lowest_priority_value:
  state: {nodes: {r3: {priority: 10}}}
  steps:
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
    - [SWITCHOVER_START_FAILOVER, [redis3, redis2]]
    - [SWITCHOVER_ATTACH_REPLICA, redis1]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC

promotes_target_while_another_replica_is_down:
  spec: {target: r2, deployment: {mode: replication, sentinels: []}}
  state: {nodes: {r3: {is_reachable: false, error: no route}}}
  steps:
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, redis2]
    - [SWITCHOVER_PROMOTE_REPLICA, redis2]
    - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC

redis_6_0_rejects_writes_instead_of_pausing:
  # On Redis 6.0, paused writes would be acknowledged after the switchover.
  state: {nodes: {r1: {version: 6.0.16}}}
  steps:
    - [SWITCHOVER_REJECT_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
    - [SWITCHOVER_START_FAILOVER, [redis2, redis3]]
    - [SWITCHOVER_ATTACH_REPLICA, redis1]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC

redis_6_2_pauses_writes:
  spec: {target: r2, deployment: {mode: replication, sentinels: []}}
  state: {nodes: {r1: {version: 6.2.0}}}
  steps:
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, redis2]
    - [SWITCHOVER_PROMOTE_REPLICA, redis2]
    - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
    - [SWITCHOVER_ATTACH_REPLICA, [redis3, redis2]]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC

restores_min_replicas_to_write_after_interruption:
  spec: {target: r1}
  state: {nodes: {r1: {version: 6.0.16}}, settings: {r1: {min-replicas-to-write: 2000001}}}
  steps:
    - [SWITCHOVER_RESTORE_SETTING, min-replicas-to-write, redis1, 1]

restores_priority_and_min_replicas_that_were_originally_zero:
  # The switchover adds an offset to a value, so the offset alone stands for 0.
  spec: {target: r1}
  state: {nodes: {r3: {priority: 1000000}}, settings: {r1: {min-replicas-to-write: 2000000}}}
  steps:
    - [SWITCHOVER_RESTORE_SETTING, min-replicas-to-write, redis1, 0]
    - [SWITCHOVER_RESTORE_PRIORITY, redis3, 0]

restores_priority_and_starts_over_after_interruption:
  # The previous run was interrupted before writes were paused.
  spec: {target: r2}
  state: {nodes: {r3: {priority: 1000100}}}
  steps:
    - [SWITCHOVER_RESTORE_PRIORITY, redis3, 100]
    - [SWITCHOVER_DEPRIORITIZE_REPLICA, [redis3, 1000100, redis2]]
    - SWITCHOVER_WAIT_FOR_PRIORITIES
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
    - [SWITCHOVER_START_FAILOVER, redis2]
    - [SWITCHOVER_ATTACH_REPLICA, [redis1, redis2]]
    - SWITCHOVER_RESUME_WRITES
    - [SWITCHOVER_RESTORE_PRIORITY, redis3, 100]
    - SWITCHOVER_WAIT_FOR_SYNC

resumes_after_sentinel_demoted_paused_primary:
  # The previous primary is now a replica, and lags because its write pause blocks replication.
  spec: {target: r3}
  state:
    decision: {primary: r2}
    nodes:
      r1: {role: replica, upstream: r2, replication_id: b, previous_id: a}
      r2: {role: primary, upstream: null, replication_id: b, previous_id: a, offset: 9000000}
      r3: {upstream: r2, replication_id: b, previous_id: a, offset: 9000000, priority: 10}
    settings: {r1: {repl-ping-replica-period: 1000010}}
    sentinels: {s3: {primary: r2}}
    monitors: {s3: {replicas: {r3: {flags: [slave]}}}}
  steps:
    - [SWITCHOVER_RESTORE_SETTING, repl-ping-replica-period, redis1, 10]
    - SWITCHOVER_WAIT_FOR_SYNC
    - [SWITCHOVER_PAUSE_WRITES, redis2]
    - [SWITCHOVER_WAIT_FOR_OFFSET, [redis1, redis3]]
    - [SWITCHOVER_START_FAILOVER, redis3]
    - [SWITCHOVER_ATTACH_REPLICA, [redis2, redis3]]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC

target_already_primary_ignores_unreachable_replica:
  spec: {target: r1}
  state: {nodes: {r3: {is_reachable: false, error: no route}}}
  steps: []

target_already_primary_needs_no_steps:
  spec: {target: r1}
  steps: []

uses_remaining_healthy_sentinel:
  state:
    sentinels: {s3: {is_reachable: false, error: no route, primary: null}}
    monitors: {s2: {is_tilted: true}}
  steps:
    - [SWITCHOVER_PAUSE_WRITES, redis1]
    - [SWITCHOVER_WAIT_FOR_OFFSET, [redis2, redis3]]
    - [SWITCHOVER_START_FAILOVER, [redis2, redis3]]
    - [SWITCHOVER_ATTACH_REPLICA, redis1]
    - SWITCHOVER_RESUME_WRITES
    - SWITCHOVER_WAIT_FOR_SYNC

keeps_the_write_blocks_of_other_operations:
  spec: {target: r1}
  state: {settings: {r1: {min-replicas-to-write: 1000001}, r2: {min-replicas-to-write: 3000001}}}
  steps: []

refuses_to_promote_a_replica_without_the_write_block:
  spec: {target: r2}
  state: {settings: {r1: {min-replicas-to-write: 3000001}}}
  refused:
    - [SWITCHOVER_WRITES_BLOCKED, redis1]
