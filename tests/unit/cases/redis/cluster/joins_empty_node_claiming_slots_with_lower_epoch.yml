# r6 has no keys, and loses its slots when it meets the cluster.
servers:
  r1: {knows: [r2, r3, r4, r5]}
  r2: {knows: [r1, r3, r4, r5]}
  r3: {knows: [r1, r2, r4, r5]}
  r4: {knows: [r1, r2, r3, r5]}
  r5: {knows: [r1, r2, r3, r4]}
  r6: {of: null, epoch: 0, slots: [0-99], knows: []}
steps:
  - [CLUSTER_MEET, [r6, r1]]
  - [CLUSTER_REPLICATE, [r6, r3]]
