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
