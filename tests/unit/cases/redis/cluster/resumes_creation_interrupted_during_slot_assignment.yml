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
