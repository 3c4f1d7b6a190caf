assigns_unowned_slots_to_node_with_their_keys:
  servers:
    r1: {slots: [0-5000], keys: {5100: [a]}}
  steps:
    - [CLUSTER_ASSIGN_SLOTS, r1, 460, 5001-5460]

completes_cluster_forget_that_reached_only_some_nodes:
  # The run was interrupted during the 60 seconds in which nodes ignore gossip about a forgotten node.
  want: {leaving: [r7]}
  servers:
    r1: {knows: [r2, r3, r4, r5, r6]}
    r2: {knows: [r1, r3, r4, r5, r6]}
    r7: {up: false, of: r1}
  steps:
    - [CLUSTER_FORGET_NODE, r7, r7]

forgets_node_without_address:
  # Its address now belongs to another machine.
  servers:
    r7: {host: '', up: false, of: r1}
  steps:
    - [CLUSTER_FORGET_NODE, r7]

leaves_epoch_collision_to_redis:
  servers:
    r1: {epoch: 7}
    r2: {epoch: 7}
    r3: {epoch: 7}
  steps: []

leaves_failover_of_dead_primary_to_redis:
  # The cluster promotes r4 automatically.
  servers:
    r1: {up: false}
  steps: []

leaves_slot_ownership_conflict_to_redis:
  # The nodes converge on the owner with the higher epoch.
  servers:
    r1: {epoch: 9, slots: [0-6000]}
  steps: []

leaves_undeclared_primary_unchanged:
  # It keeps its slots and its replica.
  unknown_nodes: [[r3, 192.0.2.3 6379, false, 10923-16383]]
  want: {nodes: [r1, r2, r4, r5, r6]}
  steps: []

reassigns_slots_of_lost_shard_once_forgotten:
  # All nodes have forgotten the previous owner of the slots.
  servers:
    r1: {epoch: 0, slots: [], knows: []}
    r4: {of: null, epoch: 0, knows: []}
  steps:
    - [CLUSTER_ASSIGN_SLOTS, r1, 5461, 0-5460]
    - [CLUSTER_MEET, [r1, r4, r2]]
    - [CLUSTER_REPLICATE, [r4, r1]]

refuses_changes_while_node_is_down:
  refused: [CLUSTER_NODE_UNREACHABLE, feed, r4]
  servers:
    r4: {up: false}
    r5: {of: null}

refuses_primary_with_keys_but_no_slots:
  refused: [CLUSTER_ORPHANED_KEYS, r4, 2]
  loses_data: true
  servers:
    r4: {of: null, keys: {100: [a, b]}}

refuses_rebuilt_primary_until_replica_is_promoted:
  refused: [CLUSTER_FAILOVER_PENDING, 192.0.2.1, 6379, r4, cistern_confirm=r1]
  servers:
    r1: {epoch: 0, slots: [], knows: []}
    old: {host: r1, up: false, failed: false, epoch: 1, slots: [0-5460]}
    r4: {of: old}

refuses_rejoin_of_replaced_primary_with_keys:
  # r4 was promoted and has accepted writes since.
  refused: [CLUSTER_JOINING_NODE_HAS_KEYS, r1, 2, feed]
  loses_data: true
  servers:
    r1: {keys: {100: [a, b]}}
    r2: {knows: [r3, r4, r5, r6]}
    r3: {knows: [r2, r4, r5, r6]}
    r4: {of: null, epoch: 9, slots: [0-5460], knows: [r2, r3, r5, r6]}
    r5: {knows: [r2, r3, r4, r6]}
    r6: {knows: [r2, r3, r4, r5]}

refuses_when_shard_is_lost:
  refused: [CLUSTER_SHARD_LOST, 5461, 0-5460, feed, r1]
  loses_data: true
  servers:
    r1: {epoch: 0, slots: [], knows: []}
    old: {host: r1, up: false, epoch: 1, slots: [0-5460]}
    r4: {of: null, epoch: 0, knows: []}

refuses_when_undeclared_primary_is_lost:
  refused: [CLUSTER_SHARD_LOST, 192.0.2.3, 6379]
  loses_data: true
  unknown_nodes: [[r3, 192.0.2.3 6379, true, 10923-16383]]
  want: {nodes: [r1, r2, r4, r5]}
  servers:
    r3: {up: false}
    r6: null

rejoins_forgotten_primary_that_was_not_replaced:
  # r1 has the highest epoch for its slots, so rejoining loses no data.
  servers:
    r1: {keys: {100: [a, b]}}
    r2: {knows: [r3, r4, r5, r6]}
    r3: {knows: [r2, r4, r5, r6]}
    r4: {knows: [r2, r3, r5, r6]}
    r5: {knows: [r2, r3, r4, r6]}
    r6: {knows: [r2, r3, r4, r5]}
  steps:
    - [CLUSTER_MEET, [r1, r2]]

rejoins_forgotten_replica:
  servers:
    r1: {knows: [r2, r3, r4, r5]}
    r2: {knows: [r1, r3, r4, r5]}
    r3: {knows: [r1, r2, r4, r5]}
    r4: {knows: [r1, r2, r3, r5]}
    r5: {knows: [r1, r2, r3, r4]}
  steps:
    - [CLUSTER_MEET, [r6, r1]]

reports_failed_undeclared_node:
  unknown_nodes: [[r7, 192.0.2.7 6379, true]]
  servers:
    r7: {up: false, of: r1}
  steps: []

stopped_replica_needs_no_steps:
  # It resumes replication when it starts again.
  servers:
    r4: {up: false}
  steps: []

stopped_shard_needs_no_steps:
  # Its nodes still own their slots when they are started again.
  servers:
    r1: {up: false}
    r4: {up: false}
  steps: []
