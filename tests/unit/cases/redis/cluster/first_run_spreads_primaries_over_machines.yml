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
