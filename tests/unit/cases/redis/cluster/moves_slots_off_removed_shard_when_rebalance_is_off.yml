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
