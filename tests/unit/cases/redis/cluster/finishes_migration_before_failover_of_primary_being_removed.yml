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
