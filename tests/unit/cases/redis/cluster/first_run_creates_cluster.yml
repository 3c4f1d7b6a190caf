# Primaries get their slots before any nodes meet.
servers:
  r1: {epoch: 0, slots: [], of: null, knows: []}
  r2: {epoch: 0, slots: [], of: null, knows: []}
  r3: {epoch: 0, slots: [], of: null, knows: []}
  r4: {epoch: 0, slots: [], of: null, knows: []}
  r5: {epoch: 0, slots: [], of: null, knows: []}
  r6: {epoch: 0, slots: [], of: null, knows: []}
steps:
  - [CLUSTER_SET_EPOCHS, r1, r2, r3, r4, r5, r6]
  - [CLUSTER_ASSIGN_SLOTS, r1, 5462, 0-5461]
  - [CLUSTER_ASSIGN_SLOTS, r2, 5461, 5462-10922]
  - [CLUSTER_ASSIGN_SLOTS, r3, 5461, 10923-16383]
  - [CLUSTER_MEET, [r2, r3, r4, r5, r6, r1]]
  - [CLUSTER_REPLICATE, [r4, r1]]
  - [CLUSTER_REPLICATE, [r5, r2]]
  - [CLUSTER_REPLICATE, [r6, r3]]
