# r1 serves all slots and keeps serving its clients.
servers:
  r1: {slots: [0-16383], knows: [], keys: {100: [a]}}
  r2: {epoch: 0, slots: [], of: null, knows: []}
  r3: {epoch: 0, slots: [], of: null, knows: []}
  r4: {epoch: 0, slots: [], of: null, knows: []}
  r5: {epoch: 0, slots: [], of: null, knows: []}
  r6: {epoch: 0, slots: [], of: null, knows: []}
steps:
  - [CLUSTER_MEET, [r2, r3, r4, r5, r6, r1]]
  - [CLUSTER_REPLICATE, [r4, r1]]
  - [CLUSTER_REPLICATE, [r5, r2]]
  - [CLUSTER_REPLICATE, [r6, r3]]
  - [CLUSTER_MIGRATE_SLOTS, 5461, 5462-10922, [r1, r2]]
  - [CLUSTER_MIGRATE_SLOTS, 5461, 10923-16383, [r1, r3]]
