abandons_interrupted_scale_out_when_rebalance_is_off:
  want: {nodes: [r1, r2, r3, r4, r5, r6, r7, r8], rebalance: false}
  servers:
    r1: {slots: [0-4460]}
    r7: {epoch: 9, slots: [4461-5460], machine: m4, marks: {16383: [importing, r3]}}
    r8: {of: r1, machine: m4}
    r4: {of: r7}
  steps:
    - [CLUSTER_CLOSE_SLOTS, 1, 16383, r7]

fails_over_primary_that_is_being_removed:
  # The replica takes over all slots at once. r1 is forgotten after it has stopped.
  want: {nodes: [r2, r3, r4, r5, r6, r7], leaving: [r1]}
  servers:
    r7: {of: r3, machine: m4}
  steps:
    - [CLUSTER_FAILOVER, [r1, r4]]
    - [CLUSTER_REPLICATE, [r7, r4]]
    - [CLUSTER_FAILOVER, [r4, r7]]

forgets_stopped_primary_that_is_being_removed:
  want: {nodes: [r2, r3, r4, r5, r6, r7], leaving: [r1]}
  servers:
    r1: {up: false, failed: false, of: r4}
    r4: {of: null, epoch: 9, slots: [0-5460]}
    r7: {of: r4, machine: m4}
  steps:
    - [CLUSTER_FORGET_NODE, r1, r1]
    - [CLUSTER_FAILOVER, [r4, r7]]

forgets_stopped_replica_that_is_being_removed:
  want: {nodes: [r1, r2, r3, r4, r5, r7], leaving: [r6]}
  servers:
    r6: {up: false, failed: false}
    r7: {of: r3, machine: m1}
  steps:
    - [CLUSTER_FORGET_NODE, r6, r6]

grows_single_node_cluster:
  # r1 serves all slots and keeps serving its clients.
  servers:
    r1: {slots: [0-16383], knows: [], keys: {100: [a]}}
    r2: {epoch: 0, slots: [], of: null, knows: []}
    r3: {epoch: 0, slots: [], of: null, knows: []}
    r4: {epoch: 0, slots: [], of: null, knows: []}
    r5: {epoch: 0, slots: [], of: null, knows: []}
    r6: {epoch: 0, slots: [], of: null, knows: []}
  steps:
    - [CLUSTER_MEET, [r2, r3, r4, r5, r6, r1]]
    - [CLUSTER_REPLICATE, [r4, r1]]
    - [CLUSTER_REPLICATE, [r5, r2]]
    - [CLUSTER_REPLICATE, [r6, r3]]
    - [CLUSTER_MIGRATE_SLOTS, 5461, 5462-10922, [r1, r2]]
    - [CLUSTER_MIGRATE_SLOTS, 5461, 10923-16383, [r1, r3]]

ignores_removed_node_that_was_started_again:
  # All members have forgotten r7.
  want: {leaving: [r7]}
  servers:
    r1: {knows: [r2, r3, r4, r5, r6]}
    r2: {knows: [r1, r3, r4, r5, r6]}
    r3: {knows: [r1, r2, r4, r5, r6]}
    r4: {knows: [r1, r2, r3, r5, r6]}
    r5: {knows: [r1, r2, r3, r4, r6]}
    r6: {knows: [r1, r2, r3, r4, r5]}
    r7: {keys: {100: [a]}}
  steps: []

joins_empty_node_claiming_slots_with_lower_epoch:
  # r6 has no keys, and loses its slots when it meets the cluster.
  servers:
    r1: {knows: [r2, r3, r4, r5]}
    r2: {knows: [r1, r3, r4, r5]}
    r3: {knows: [r1, r2, r4, r5]}
    r4: {knows: [r1, r2, r3, r5]}
    r5: {knows: [r1, r2, r3, r4]}
    r6: {of: null, epoch: 0, slots: [0-99], knows: []}
  steps:
    - [CLUSTER_MEET, [r6, r1]]
    - [CLUSTER_REPLICATE, [r6, r3]]

keeps_uneven_slot_distribution:
  # An operator may have balanced the slots by memory usage.
  servers:
    r1: {slots: [0-99]}
    r2: {slots: [100-10922]}
  steps: []

more_replicas_per_shard_leave_fewer_primaries:
  want: {nodes: [r1, r2, r3, r4, r5, r6, r7, r8, r9, r10], replicas: 2}
  servers:
    r1: {slots: [0-4095]}
    r2: {slots: [4096-8191]}
    r3: {slots: [8192-12287]}
    r7: {epoch: 7, slots: [12288-16383], machine: m4}
    r8: {of: r7, machine: m5}
    r9: {of: r1, machine: m4}
    r10: {of: r2, machine: m5}
  steps:
    - [CLUSTER_MIGRATE_SLOTS, 1366, 12288-13653, [r7, r1]]
    - [CLUSTER_MIGRATE_SLOTS, 1365, 13654-15018, [r7, r2]]
    - [CLUSTER_MIGRATE_SLOTS, 1365, 15019-16383, [r7, r3]]
    - [CLUSTER_REPLICATE, [r7, r3]]
    - [CLUSTER_REPLICATE, [r8, r1]]

moves_slots_off_removed_shard_when_rebalance_is_off:
  # Only the slots of the leaving shard move.
  want: {nodes: [r1, r2, r3, r4, r5, r6], leaving: [r7, r8], rebalance: false}
  servers:
    r1: {slots: [0-7999]}
    r2: {slots: [8000-8191]}
    r3: {slots: [8192-12287]}
    r7: {epoch: 7, slots: [12288-16383], machine: m4}
    r8: {of: r7, machine: m5}
  steps:
    - [CLUSTER_MIGRATE_SLOTS, 4000, 12288-16287, [r7, r2]]
    - [CLUSTER_MIGRATE_SLOTS, 96, 16288-16383, [r7, r3]]

moves_slots_off_shard_that_is_being_removed:
  want: {nodes: [r1, r2, r3, r4, r5, r6], leaving: [r7, r8]}
  servers:
    r1: {slots: [0-4095]}
    r2: {slots: [4096-8191]}
    r3: {slots: [8192-12287]}
    r7: {epoch: 7, slots: [12288-16383], machine: m4}
    r8: {of: r7, machine: m5}
  steps:
    - [CLUSTER_MIGRATE_SLOTS, 1366, 12288-13653, [r7, r1]]
    - [CLUSTER_MIGRATE_SLOTS, 1365, 13654-15018, [r7, r2]]
    - [CLUSTER_MIGRATE_SLOTS, 1365, 15019-16383, [r7, r3]]

new_shard_gets_no_slots_when_rebalance_is_off:
  want: {nodes: [r1, r2, r3, r4, r5, r6, r7, r8], rebalance: false}
  servers:
    r7: {knows: [], machine: m4}
    r8: {knows: [], machine: m4}
  steps:
    - [CLUSTER_MEET, [r7, r8, r1]]
    - [CLUSTER_REPLICATE, [r8, r1]]
    - [CLUSTER_REPLICATE, [r4, r7]]

one_new_node_becomes_extra_replica:
  want: {nodes: [r1, r2, r3, r4, r5, r6, r7]}
  servers:
    r7: {knows: []}
  steps:
    - [CLUSTER_MEET, [r7, r1]]
    - [CLUSTER_REPLICATE, [r7, r1]]

refuses_joining_node_claiming_slots_with_higher_epoch:
  # The higher epoch would win, and the current owner would delete the keys of these slots.
  refused: [CLUSTER_SLOT_OWNERSHIP_CONFLICT, r6, feed, 100, 0-99]
  loses_data: true
  servers:
    r1: {knows: [r2, r3, r4, r5]}
    r2: {knows: [r1, r3, r4, r5]}
    r3: {knows: [r1, r2, r4, r5]}
    r4: {knows: [r1, r2, r3, r5]}
    r5: {knows: [r1, r2, r3, r4]}
    r6: {of: null, epoch: 9, slots: [0-99], knows: []}

refuses_joining_node_with_keys:
  refused: [CLUSTER_JOINING_NODE_HAS_KEYS, r6, 1, feed]
  loses_data: true
  servers:
    r1: {knows: [r2, r3, r4, r5]}
    r2: {knows: [r1, r3, r4, r5]}
    r3: {knows: [r1, r2, r4, r5]}
    r4: {knows: [r1, r2, r3, r5]}
    r5: {knows: [r1, r2, r3, r4]}
    r6: {of: null, knows: [], keys: {100: [a]}}

refuses_node_of_other_cluster:
  refused: [CLUSTER_FOREIGN_NODE, r6, 192.0.2.10 6379, 192.0.2.11 6379]
  servers:
    r1: {knows: [r2, r3, r4, r5]}
    r2: {knows: [r1, r3, r4, r5]}
    r3: {knows: [r1, r2, r4, r5]}
    r4: {knows: [r1, r2, r3, r5]}
    r5: {knows: [r1, r2, r3, r4]}
    r6: {of: null, knows: [r10, r11]}
    r10: {knows: [r6, r11]}
    r11: {knows: [r6, r10]}

refuses_removal_of_dead_primary_until_failover:
  refused: [CLUSTER_FAILOVER_PENDING, r1, r4, cluster-node-timeout]
  want: {nodes: [r2, r3, r4, r5, r6, r7], leaving: [r1]}
  servers:
    r1: {up: false}
    r7: {of: r3, machine: m4}

refuses_removal_of_dead_primary_without_replica:
  refused: [CLUSTER_SHARD_LOST, 5461, 0-5460, feed, r1]
  loses_data: true
  want: {nodes: [r2, r3, r4, r5, r6, r7], leaving: [r1]}
  servers:
    r1: {up: false}
    r4: {of: r2, machine: m3}
    r7: {of: r3, machine: m4}

replica_being_removed_is_not_forgotten_while_it_runs:
  want: {nodes: [r1, r2, r3, r4, r5, r7], leaving: [r6]}
  servers:
    r7: {of: r3, machine: m1}
  steps: []

resumes_interrupted_scale_out:
  # The importing flag on the last slot that r7 receives marks the scale-out as unfinished.
  want: {nodes: [r1, r2, r3, r4, r5, r6, r7, r8]}
  servers:
    r1: {slots: [0-4460]}
    r7: {epoch: 9, slots: [4461-5460], machine: m4, marks: {16383: [importing, r3]}}
    r8: {of: r1, machine: m4}
    r4: {of: r7}
  steps:
    - [CLUSTER_MIGRATE_SLOTS, 1, 16383, [r3, r7]]
    - [CLUSTER_MIGRATE_SLOTS, 1366, 9557-10922, [r2, r7]]
    - [CLUSTER_MIGRATE_SLOTS, 1364, 15019-16382, [r3, r7]]
    - [CLUSTER_MIGRATE_SLOTS, 365, 4096-4460, [r1, r7]]

two_new_nodes_form_new_shard:
  want: {nodes: [r1, r2, r3, r4, r5, r6, r7, r8]}
  servers:
    r7: {knows: [], machine: m4}
    r8: {knows: [], machine: m4}
  steps:
    - [CLUSTER_MEET, [r7, r8, r1]]
    - [CLUSTER_REPLICATE, [r8, r1]]
    - [CLUSTER_REPLICATE, [r4, r7]]
    - [CLUSTER_MIGRATE_SLOTS, 1366, 9557-10922, [r2, r7]]
    - [CLUSTER_MIGRATE_SLOTS, 1365, 15019-16383, [r3, r7]]
    - [CLUSTER_MIGRATE_SLOTS, 1365, 4096-5460, [r1, r7]]
