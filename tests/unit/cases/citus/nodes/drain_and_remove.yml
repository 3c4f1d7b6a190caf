adds_replacement_before_draining_worker:
  want: {nodes: {w1: {state: absent}}}
  have: {nodes: {w3: null}, shards: {w3: null}}
  steps:
    - [CITUS_NODE_ADD, w3]
    - [CITUS_NODE_DISALLOW_SHARDS, w1]
    - [CITUS_NODE_DRAIN, w1, 80 MB]
    - CITUS_MOVE_WAIT
    - [CITUS_NODE_REMOVE, w1]

allows_shards_again_after_failed_drain:
  # A failed drain leaves the node excluded from shard placement.
  have: {nodes: {w2: {should_have_shards: false}}}
  steps:
    - [CITUS_NODE_ALLOW_SHARDS, w2]

already_removed_worker_needs_no_steps:
  want: {nodes: {w3: {state: absent}}}
  have: {nodes: {w3: null}, shards: {w3: null}, probes: {w3: null}}
  steps: []

combines_drain_and_rebalance:
  # A separate rebalance after the drain would move the same shards twice.
  want: {rebalance: true, nodes: {w3: {state: absent}}}
  steps:
    - [CITUS_NODE_DISALLOW_SHARDS, w3]
    - [CITUS_NODE_DRAIN_AND_REBALANCE, w3, 80 MB]
    - CITUS_MOVE_WAIT
    - [CITUS_NODE_REMOVE, w3]

disallows_shards_on_empty_worker_without_draining:
  want: {nodes: {w3: {shards: false}}}
  have: {shards: {w3: {count: 0, bytes: 0}}}
  steps:
    - [CITUS_NODE_DISALLOW_SHARDS, w3]

drained_worker_needs_no_steps:
  want: {nodes: {w3: {shards: false}}}
  have: {nodes: {w3: {should_have_shards: false}}, shards: {w3: {count: 0, bytes: 0}}}
  steps: []

drains_and_removes_absent_worker:
  want: {nodes: {w3: {state: absent}}}
  steps:
    - [CITUS_NODE_DISALLOW_SHARDS, w3]
    - [CITUS_NODE_DRAIN, w3, 80 MB]
    - CITUS_MOVE_WAIT
    - [CITUS_NODE_REMOVE, w3]

drains_last_worker_onto_coordinator:
  want: {nodes: {w2: null, w3: null, w1: {state: absent}}}
  have: {nodes: {c: {should_have_shards: true}, w2: null, w3: null}, shards: {w2: null, w3: null}, probes: {w2: null, w3: null}}
  steps:
    - [CITUS_NODE_DISALLOW_SHARDS, w1]
    - [CITUS_NODE_DRAIN, w1, 80 MB]
    - CITUS_MOVE_WAIT
    - [CITUS_NODE_REMOVE, w1]

drains_onto_group_that_was_added_earlier:
  want: {nodes: {w1: {shards: false}, w3: {members: [{host: w3, address: 10.0.0.13, port: 5432}, {host: w4, address: 10.0.0.14, port: 5432}]}}}
  steps:
    - [CITUS_NODE_DISALLOW_SHARDS, w1]
    - [CITUS_NODE_DRAIN, w1, 80 MB]
    - CITUS_MOVE_WAIT

drains_remaining_shards_of_excluded_worker:
  want: {nodes: {w3: {shards: false}}}
  have: {nodes: {w3: {should_have_shards: false}}}
  steps:
    - [CITUS_NODE_DRAIN, w3, 80 MB]
    - CITUS_MOVE_WAIT

drains_two_absent_workers_in_one_job:
  want: {nodes: {w2: {state: absent}, w3: {state: absent}}}
  steps:
    - [CITUS_NODE_DISALLOW_SHARDS, w2]
    - [CITUS_NODE_DISALLOW_SHARDS, w3]
    - [CITUS_NODE_DRAIN, 'w2, w3', 160 MB]
    - CITUS_MOVE_WAIT
    - [CITUS_NODE_REMOVE, w2]
    - [CITUS_NODE_REMOVE, w3]

drains_when_disk_space_suffices:
  want: {nodes: {w3: {state: absent}}, free_bytes: {w1: 60000000, w2: 60000000}}
  steps:
    - [CITUS_NODE_DISALLOW_SHARDS, w3]
    - [CITUS_NODE_DRAIN, w3, 80 MB]
    - CITUS_MOVE_WAIT
    - [CITUS_NODE_REMOVE, w3]

drains_with_exactly_enough_disk_space:
  # Each remaining worker receives 40 MB and needs a margin of 20%.
  want: {nodes: {w3: {state: absent}}, free_bytes: {w1: 50331648, w2: 50331648}}
  steps:
    - [CITUS_NODE_DISALLOW_SHARDS, w3]
    - [CITUS_NODE_DRAIN, w3, 80 MB]
    - CITUS_MOVE_WAIT
    - [CITUS_NODE_REMOVE, w3]

drains_worker_when_shards_are_disallowed:
  want: {nodes: {w3: {shards: false}}}
  steps:
    - [CITUS_NODE_DISALLOW_SHARDS, w3]
    - [CITUS_NODE_DRAIN, w3, 80 MB]
    - CITUS_MOVE_WAIT

ignores_full_disk_of_worker_that_receives_no_shards:
  # w2 has no free space, but all shards move to the new worker.
  want: {nodes: {w1: {state: absent}}, free_bytes: {w2: 0, w3: 100663296}}
  have: {nodes: {w3: null}, shards: {w3: null}}
  steps:
    - [CITUS_NODE_ADD, w3]
    - [CITUS_NODE_DISALLOW_SHARDS, w1]
    - [CITUS_NODE_DRAIN, w1, 80 MB]
    - CITUS_MOVE_WAIT
    - [CITUS_NODE_REMOVE, w1]

refuses_drain_of_table_without_replica_identity:
  want: {nodes: {w3: {state: absent}}}
  have: {tables_without_replica_identity: [logs]}
  refused:
    - [CITUS_REPLICA_IDENTITY_MISSING, logs, shard_transfer_mode, block_writes, ALTER TABLE logs REPLICA IDENTITY FULL]

refuses_drain_onto_group_without_standby:
  # Patroni starts the standby of the new group w3 only after the shards would have moved.
  want: {nodes: {w1: {shards: false}, w3: {members: [{host: w3, address: 10.0.0.13, port: 5432}, {host: w4, address: 10.0.0.14, port: 5432}]}}}
  have: {nodes: {w3: null}, shards: {w3: null}}
  refused:
    - [CITUS_DRAIN_TARGET_HAS_NO_STANDBY, w1, w3]

refuses_drain_when_disk_space_is_one_byte_short:
  want: {nodes: {w3: {state: absent}}, free_bytes: {w1: 50331648, w2: 50331647}}
  refused:
    - [CITUS_DISK_SPACE_INSUFFICIENT, [w2, 48 MB, 48 MB, w3]]

refuses_drain_when_local_hostname_is_unreachable:
  want: {nodes: {w3: {state: absent}}}
  have: {local_hostname: localhost, local_probe: {reachable: false, error: no password supplied}}
  refused:
    - [CITUS_LOCAL_HOSTNAME_UNREACHABLE, localhost, no password supplied, citus.local_hostname]

refuses_drain_when_remaining_worker_disallows_shards:
  want: {nodes: {w1: {state: absent}, w2: {state: absent}, w3: {shards: false}}}
  have: {nodes: {w3: {should_have_shards: false}}, shards: {w3: {count: 0, bytes: 0}}}
  refused:
    - [CITUS_NO_DRAIN_TARGET, w1, w2]

refuses_drain_without_disk_space:
  # Each of the two remaining workers receives 40 MB and needs a margin for the copy.
  want: {nodes: {w3: {state: absent}}, free_bytes: {w1: 47000000, w2: 90000000}}
  refused:
    - [CITUS_DISK_SPACE_INSUFFICIENT, [w1, 45 MB, 48 MB, w3]]

refuses_drain_without_disk_space_on_coordinator:
  want: {nodes: {w2: {state: absent}, w3: {state: absent}}, free_bytes: {c: 1000000}}
  have: {nodes: {c: {should_have_shards: true}}}
  refused:
    - [CITUS_DISK_SPACE_INSUFFICIENT, [c, 977 kB, 144 MB, 'w2, w3']]

refuses_drain_without_disk_space_on_new_worker:
  # The new worker is empty, so it receives all shards of the drained worker.
  want: {nodes: {w1: {state: absent}}, free_bytes: {w2: 0, w3: 90000000}}
  have: {nodes: {w3: null}, shards: {w3: null}}
  refused:
    - [CITUS_DISK_SPACE_INSUFFICIENT, [w3, 86 MB, 96 MB, w1]]

refuses_drain_without_logical_wal_level:
  want: {nodes: {w3: {state: absent}}}
  have: {probes: {w2: {wal_level: replica}}}
  refused:
    - [CITUS_WAL_LEVEL_NOT_LOGICAL, w2, wal_level, replica, shard_transfer_mode, block_writes]

refuses_to_drain_all_workers:
  want: {nodes: {w1: {state: absent}, w2: {state: absent}, w3: {state: absent}}}
  refused:
    - [CITUS_NO_DRAIN_TARGET, w1, 'w2, w3']

refuses_to_drain_last_worker:
  want: {nodes: {w2: null, w3: null, w1: {state: absent}}}
  have: {nodes: {w2: null, w3: null}, shards: {w2: null, w3: null}, probes: {w2: null, w3: null}}
  refused:
    - [CITUS_NO_DRAIN_TARGET, w1]

refuses_to_remove_unreachable_worker_with_shards:
  want: {nodes: {w2: {state: absent}}}
  have: {probes: {w2: {reachable: false, error: connection refused, extension: null, wal_level: null}}}
  refused:
    - [CITUS_NODE_UNREACHABLE, w2, connection refused, 8]
  notes:
    - [CITUS_NODE_UNREACHABLE, w2, connection refused]

removes_empty_worker_without_draining:
  want: {nodes: {w3: {state: absent}}}
  have: {shards: {w3: {count: 0, bytes: 0}}}
  steps:
    - [CITUS_NODE_REMOVE, w3]

removes_inactive_worker_without_activating_it:
  want: {nodes: {w2: {state: absent}}}
  have: {nodes: {w2: {active: false, synced: false}}, shards: {w2: {count: 0, bytes: 0}}}
  steps:
    - [CITUS_NODE_REMOVE, w2]

removes_unreachable_empty_worker_first:
  # No other node can change while one node is unreachable.
  want: {nodes: {w2: {state: absent}}}
  have:
    nodes: {w3: null}
    shards: {w3: null, w2: {count: 0}}
    probes: {w2: {reachable: false, error: connection refused, extension: null, wal_level: null}}
  steps:
    - [CITUS_NODE_REMOVE_UNREACHABLE, w2]
    - [CITUS_NODE_ADD, w3]
  notes:
    - [CITUS_NODE_UNREACHABLE, w2, connection refused]

resumes_removal_interrupted_after_drain:
  want: {nodes: {w3: {state: absent}}}
  have: {nodes: {w3: {should_have_shards: false}}, shards: {w3: {count: 0, bytes: 0}}}
  steps:
    - [CITUS_NODE_REMOVE, w3]

resumes_removal_interrupted_before_drain:
  want: {nodes: {w3: {state: absent}}}
  have: {nodes: {w3: {should_have_shards: false}}}
  steps:
    - [CITUS_NODE_DRAIN, w3, 80 MB]
    - CITUS_MOVE_WAIT
    - [CITUS_NODE_REMOVE, w3]

resumes_removal_interrupted_during_drain:
  want: {nodes: {w3: {state: absent}}}
  have: {nodes: {w3: {should_have_shards: false}}, job: {id: 7, state: running}}
  steps:
    - CITUS_MOVE_WAIT
    - [CITUS_NODE_REMOVE, w3]

skips_disk_space_check_when_shard_sizes_are_unknown:
  # Sizes are unavailable while a node is unreachable.
  want: {nodes: {w3: {state: absent}}, free_bytes: {w1: 1, w2: 1}}
  have: {shards: {w2: {bytes: null}, w3: {bytes: null}}}
  steps:
    - [CITUS_NODE_DISALLOW_SHARDS, w3]
    - [CITUS_NODE_DRAIN, w3, 0 bytes]
    - CITUS_MOVE_WAIT
    - [CITUS_NODE_REMOVE, w3]

waits_for_running_shard_moves_before_drain:
  want: {nodes: {w3: {state: absent}}}
  have: {job: {id: 7, state: running}}
  steps:
    - CITUS_MOVE_WAIT
    - [CITUS_NODE_DISALLOW_SHARDS, w3]
    - [CITUS_NODE_DRAIN, w3, 80 MB]
    - CITUS_MOVE_WAIT
    - [CITUS_NODE_REMOVE, w3]
