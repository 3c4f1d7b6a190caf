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
