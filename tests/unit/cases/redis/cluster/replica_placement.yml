accepts_automatic_replica_migration:
  # Redis moves a spare replica to a primary that has lost its last replica.
  want: {nodes: [r1, r2, r3, r4, r5, r6, r7]}
  servers:
    r7: {of: r2, machine: m4}
  steps: []

accepts_replicas_in_single_zone:
  servers:
    r1: {zone: a}
    r2: {zone: a}
    r3: {zone: a}
    r4: {zone: a}
    r5: {zone: a}
    r6: {zone: a}
  steps: []

moves_spare_replica_to_primary_without_one:
  servers:
    r4: {of: r2, machine: m3}
  steps:
    - [CLUSTER_REPLICATE, [r5, r1]]

reassigns_primary_without_slots_and_its_replica:
  servers:
    r4: {of: null}
    r5: {of: r4}
  steps:
    - [CLUSTER_REPLICATE, [r4, r1]]
    - [CLUSTER_REPLICATE, [r5, r2]]

reassigns_replica_in_same_zone_as_primary:
  servers:
    r1: {zone: a}
    r2: {zone: b}
    r3: {zone: c}
    r4: {zone: a, machine: m4}
    r5: {zone: c, machine: m5}
    r6: {zone: b, machine: m6}
  steps:
    - [CLUSTER_REPLICATE, [r4, r3]]
    - [CLUSTER_REPLICATE, [r6, r1]]

reassigns_replica_of_replica:
  servers:
    r4: {of: r5}
  steps:
    - [CLUSTER_REPLICATE, [r4, r1]]

reassigns_replica_on_same_machine_as_primary:
  servers:
    r4: {machine: m1}
    r6: {machine: m2}
  steps:
    - [CLUSTER_REPLICATE, [r4, r3]]
    - [CLUSTER_REPLICATE, [r6, r1]]

spreads_primaries_again_after_failover:
  # Two of three primaries are on one machine, whose loss would leave no majority for a failover.
  servers:
    r1: {of: r4}
    r4: {of: null, epoch: 9, slots: [0-5460]}
  steps:
    - [CLUSTER_FAILOVER, [r4, r1]]

turns_primary_without_slots_into_replica:
  # r4 was detached or reset manually, and is needed as a replica.
  servers:
    r4: {of: null}
  steps:
    - [CLUSTER_REPLICATE, [r4, r1]]

spreads_primaries_through_a_chain_of_failovers:
  # m1 has two of four primaries. Their replicas are on machines that have a primary, and only m4 has none.
  want: {nodes: [r1, r2, r3, r4, r5, r6, r7, r8]}
  servers:
    r1: {machine: m1, slots: [0-4095]}
    r2: {machine: m1, slots: [4096-8191]}
    r3: {machine: m2, slots: [8192-12287]}
    r7: {machine: m3, slots: [12288-16383], epoch: 7}
    r4: {machine: m2}
    r5: {machine: m3}
    r6: {machine: m4}
    r8: {machine: m4, of: r7}
  steps:
    - [CLUSTER_FAILOVER, [r3, r6]]
    - [CLUSTER_FAILOVER, [r1, r4]]
