converged_cluster_needs_no_steps:
  steps: []

fewer_replicas_per_shard_create_more_primaries:
  want: {replicas: 0}
  steps:
    - [CLUSTER_DETACH_REPLICA, [r4, r1]]
    - [CLUSTER_DETACH_REPLICA, [r5, r2]]
    - [CLUSTER_DETACH_REPLICA, [r6, r3]]
    - [CLUSTER_MIGRATE_SLOTS, 1, 8192, [r2, r4]]
    - [CLUSTER_MIGRATE_SLOTS, 2730, 13654-16383, [r3, r4]]
    - [CLUSTER_MIGRATE_SLOTS, 2730, 8193-10922, [r2, r5]]
    - [CLUSTER_MIGRATE_SLOTS, 2730, 2731-5460, [r1, r6]]

first_run_creates_cluster:
  # Primaries get their slots before any nodes meet.
  servers:
    r1: {epoch: 0, slots: [], of: null, knows: []}
    r2: {epoch: 0, slots: [], of: null, knows: []}
    r3: {epoch: 0, slots: [], of: null, knows: []}
    r4: {epoch: 0, slots: [], of: null, knows: []}
    r5: {epoch: 0, slots: [], of: null, knows: []}
    r6: {epoch: 0, slots: [], of: null, knows: []}
  steps:
    - [CLUSTER_SET_EPOCHS, r1, r2, r3, r4, r5, r6]
    - [CLUSTER_ASSIGN_SLOTS, r1, 5462, 0-5461]
    - [CLUSTER_ASSIGN_SLOTS, r2, 5461, 5462-10922]
    - [CLUSTER_ASSIGN_SLOTS, r3, 5461, 10923-16383]
    - [CLUSTER_MEET, [r2, r3, r4, r5, r6, r1]]
    - [CLUSTER_REPLICATE, [r4, r1]]
    - [CLUSTER_REPLICATE, [r5, r2]]
    - [CLUSTER_REPLICATE, [r6, r3]]

first_run_spreads_primaries_over_machines:
  # The order of the machines in the inventory does not matter.
  servers:
    r1: {epoch: 0, slots: [], of: null, knows: [], machine: m1}
    r2: {epoch: 0, slots: [], of: null, knows: [], machine: m1}
    r3: {epoch: 0, slots: [], of: null, knows: [], machine: m2}
    r4: {epoch: 0, slots: [], of: null, knows: [], machine: m2}
    r5: {epoch: 0, slots: [], of: null, knows: [], machine: m3}
    r6: {epoch: 0, slots: [], of: null, knows: [], machine: m3}
  steps:
    - [CLUSTER_SET_EPOCHS, r1, r2, r3, r4, r5, r6]
    - [CLUSTER_ASSIGN_SLOTS, r1, 5462, 0-5461]
    - [CLUSTER_ASSIGN_SLOTS, r3, 5461, 5462-10922]
    - [CLUSTER_ASSIGN_SLOTS, r5, 5461, 10923-16383]
    - [CLUSTER_MEET, [r2, r3, r4, r5, r6, r1]]
    - [CLUSTER_REPLICATE, [r2, r3]]
    - [CLUSTER_REPLICATE, [r4, r5]]
    - [CLUSTER_REPLICATE, [r6, r1]]

places_ten_nodes_on_three_machines:
  # No machine has more than half of the nodes, so each replica can be on another machine than its primary.
  want: {nodes: [r1, r2, r3, r4, r5, r6, r7, r8, r9, r10]}
  servers:
    r1: {epoch: 0, slots: [], of: null, knows: [], machine: m1}
    r2: {epoch: 0, slots: [], of: null, knows: [], machine: m1}
    r3: {epoch: 0, slots: [], of: null, knows: [], machine: m1}
    r4: {epoch: 0, slots: [], of: null, knows: [], machine: m1}
    r5: {epoch: 0, slots: [], of: null, knows: [], machine: m2}
    r6: {epoch: 0, slots: [], of: null, knows: [], machine: m2}
    r7: {epoch: 0, slots: [], of: null, knows: [], machine: m2}
    r8: {epoch: 0, slots: [], of: null, knows: [], machine: m3}
    r9: {epoch: 0, slots: [], of: null, knows: [], machine: m3}
    r10: {epoch: 0, slots: [], of: null, knows: [], machine: m3}
  steps:
    - [CLUSTER_SET_EPOCHS, r1, r2, r3, r4, r5, r6, r7, r8, r9, r10]
    - [CLUSTER_ASSIGN_SLOTS, r1, 3277, 0-3276]
    - [CLUSTER_ASSIGN_SLOTS, r2, 3277, 9831-13107]
    - [CLUSTER_ASSIGN_SLOTS, r5, 3277, 3277-6553]
    - [CLUSTER_ASSIGN_SLOTS, r6, 3276, 13108-16383]
    - [CLUSTER_ASSIGN_SLOTS, r8, 3277, 6554-9830]
    - [CLUSTER_MEET, [r2, r3, r4, r5, r6, r7, r8, r9, r10, r1]]
    - [CLUSTER_REPLICATE, [r3, r5]]
    - [CLUSTER_REPLICATE, [r4, r8]]
    - [CLUSTER_REPLICATE, [r7, r1]]
    - [CLUSTER_REPLICATE, [r9, r2]]
    - [CLUSTER_REPLICATE, [r10, r6]]

refuses_creation_while_node_is_down:
  refused: [CLUSTER_NODE_UNREACHABLE, feed, r4]
  servers:
    r1: {epoch: 0, slots: [], of: null, knows: []}
    r2: {epoch: 0, slots: [], of: null, knows: []}
    r3: {epoch: 0, slots: [], of: null, knows: []}
    r5: {epoch: 0, slots: [], of: null, knows: []}
    r6: {epoch: 0, slots: [], of: null, knows: []}
    r4: {epoch: 0, slots: [], of: null, knows: [], up: false}

refuses_creation_with_existing_keys:
  refused: [CLUSTER_JOINING_NODE_HAS_KEYS, r1, 1, feed]
  loses_data: true
  servers:
    r1: {epoch: 0, slots: [], knows: [], keys: {100: [a]}}
    r2: {epoch: 0, slots: [], of: null, knows: []}
    r3: {epoch: 0, slots: [], of: null, knows: []}
    r4: {epoch: 0, slots: [], of: null, knows: []}
    r5: {epoch: 0, slots: [], of: null, knows: []}
    r6: {epoch: 0, slots: [], of: null, knows: []}

replaces_dead_primary:
  # Both hosts are declared, with r7 as the replacement of r1.
  unknown_nodes: []
  want: {nodes: [r2, r3, r4, r5, r6, r7], leaving: [r1]}
  servers:
    r1: {up: false, of: r4}
    r4: {of: null, epoch: 9, slots: [0-5460]}
    r7: {knows: [], machine: m4}
  steps:
    - [CLUSTER_MEET, [r7, r2]]
    - [CLUSTER_REPLICATE, [r7, r4]]
    - [CLUSTER_FORGET_NODE, r1, r1]

replaces_dead_replica:
  want: {nodes: [r1, r2, r3, r4, r5, r7], leaving: [r6]}
  servers:
    r6: {up: false}
    r7: {knows: [], machine: m4}
  steps:
    - [CLUSTER_MEET, [r7, r1]]
    - [CLUSTER_REPLICATE, [r7, r3]]
    - [CLUSTER_FORGET_NODE, r6, r6]

replaces_rebuilt_node_at_same_address:
  # Otherwise the previous node ID would stay in the cluster as failed.
  unknown_nodes: []
  servers:
    r1: {epoch: 0, slots: [], knows: []}
    old: {host: r1, up: false, of: r4}
    r4: {of: null, epoch: 9, slots: [0-5460]}
  steps:
    - [CLUSTER_MEET, [r1, r2]]
    - [CLUSTER_REPLICATE, [r1, r4]]
    - [CLUSTER_FORGET_NODE, r1, old]

resumes_creation_interrupted_during_meet:
  # r1 has met r2, and r2 has met r3. No node knows a majority.
  servers:
    r1: {knows: [r2]}
    r2: {knows: [r1, r3]}
    r3: {knows: [r2]}
    r4: {epoch: 4, of: null, knows: []}
    r5: {epoch: 5, of: null, knows: []}
    r6: {epoch: 6, of: null, knows: []}
  steps:
    - [CLUSTER_MEET, [r1, r3, r4, r5, r6, r2]]
    - [CLUSTER_REPLICATE, [r4, r1]]
    - [CLUSTER_REPLICATE, [r5, r2]]
    - [CLUSTER_REPLICATE, [r6, r3]]

resumes_creation_interrupted_during_slot_assignment:
  servers:
    r1: {knows: []}
    r2: {epoch: 2, slots: [], of: null, knows: []}
    r3: {epoch: 3, slots: [], of: null, knows: []}
    r4: {epoch: 4, slots: [], of: null, knows: []}
    r5: {epoch: 5, slots: [], of: null, knows: []}
    r6: {epoch: 6, slots: [], of: null, knows: []}
  steps:
    - [CLUSTER_ASSIGN_SLOTS, r1, 1, 5461]
    - [CLUSTER_ASSIGN_SLOTS, r2, 5461, 5462-10922]
    - [CLUSTER_ASSIGN_SLOTS, r3, 5461, 10923-16383]
    - [CLUSTER_MEET, [r2, r3, r4, r5, r6, r1]]
    - [CLUSTER_REPLICATE, [r4, r1]]
    - [CLUSTER_REPLICATE, [r5, r2]]
    - [CLUSTER_REPLICATE, [r6, r3]]
