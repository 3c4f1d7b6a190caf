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
