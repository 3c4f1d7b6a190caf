closes_slot_flagged_as_migrating_on_non_owner:
  # r2 does not own the slot, and r3 is not importing it.
  servers:
    r2: {marks: {100: [migrating, r3]}}
  steps:
    - [CLUSTER_CLOSE_SLOTS, 1, 100, r2]

closes_slot_migrating_to_missing_node:
  servers:
    r1: {marks: {100: [migrating, r9]}, keys: {100: [a]}}
  steps:
    - [CLUSTER_CLOSE_SLOTS, 1, 100, r1]

finishes_migration_after_source_failover:
  # The new primary has no migrating flag, and accepts writes for keys that the target already has.
  servers:
    r1: {of: r4}
    r4: {of: null, epoch: 9, slots: [0-5460], keys: {100: [a, b]}}
    r2: {marks: {100: [importing, r1]}, keys: {100: [b, c]}}
  steps:
    - [CLUSTER_CLOSE_SLOTS, 1, 100, r2]
    - [CLUSTER_MIGRATE_SLOTS, 1, 100, [r4, r2]]
    - [CLUSTER_FAILOVER, [r4, r1]]

finishes_migration_before_failover_of_primary_being_removed:
  # r4 would not inherit the migrating flag.
  want: {nodes: [r2, r3, r4, r5, r6, r7], leaving: [r1]}
  servers:
    r1: {marks: {100: [migrating, r2]}, keys: {100: [a]}}
    r2: {marks: {100: [importing, r1]}, keys: {100: [b, c]}}
    r7: {of: r2, machine: m4}
  steps:
    - [CLUSTER_MIGRATE_SLOTS, 1, 100, [r1, r2]]
    - [CLUSTER_FAILOVER, [r1, r4]]
    - [CLUSTER_REPLICATE, [r7, r4]]
    - [CLUSTER_FAILOVER, [r4, r7]]

finishes_migration_flagged_only_on_source:
  # The target has no importing flag. Finishing the migration is the cheapest repair.
  servers:
    r1: {marks: {100: [migrating, r2]}, keys: {100: [a, b]}}
  steps:
    - [CLUSTER_MIGRATE_SLOTS, 1, 100, [r1, r2]]

finishes_migration_flagged_only_on_target:
  servers:
    r1: {keys: {100: [a, b]}}
    r2: {marks: {100: [importing, r1]}}
  steps:
    - [CLUSTER_MIGRATE_SLOTS, 1, 100, [r1, r2]]

finishes_migration_with_keys_on_both_nodes:
  servers:
    r1: {marks: {100: [migrating, r2]}, keys: {100: [a]}}
    r2: {marks: {100: [importing, r1]}, keys: {100: [b, c]}}
  steps:
    - [CLUSTER_MIGRATE_SLOTS, 1, 100, [r1, r2]]

repairs_migration_with_mismatched_source_and_target:
  # The flags of r1 and r2 both name r3, which has no flag. r2 already has keys of the slot.
  servers:
    r1: {marks: {100: [migrating, r3]}, keys: {100: [a]}}
    r2: {marks: {100: [importing, r3]}, keys: {100: [b]}}
  steps:
    - [CLUSTER_CLOSE_SLOTS, 1, 100, r2]
    - [CLUSTER_MIGRATE_SLOTS, 1, 100, [r1, r2]]

reverts_migration_after_target_failover:
  # The promoted replica has the migrated keys, but no importing flag.
  servers:
    r1: {marks: {100: [migrating, r2]}, keys: {100: [a]}}
    r2: {of: r5}
    r5: {of: null, epoch: 9, slots: [5461-10922], keys: {100: [b, c]}}
  steps:
    - [CLUSTER_RETURN_KEYS, 1, 100, [r5, r1]]
    - [CLUSTER_FAILOVER, [r5, r2]]

reverts_open_migration_when_rebalance_is_off:
  want: {rebalance: false}
  servers:
    r1: {marks: {100: [migrating, r2]}, keys: {100: [a]}}
    r2: {marks: {100: [importing, r1]}, keys: {100: [b, c]}}
  steps:
    - [CLUSTER_RETURN_KEYS, 1, 100, [r2, r1]]
