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
