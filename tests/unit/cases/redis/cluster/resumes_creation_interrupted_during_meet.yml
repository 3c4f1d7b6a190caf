# r1 has met r2, and r2 has met r3. No node knows a majority.
servers:
  r1: {knows: [r2]}
  r2: {knows: [r1, r3]}
  r3: {knows: [r2]}
  r4: {epoch: 4, of: null, knows: []}
  r5: {epoch: 5, of: null, knows: []}
  r6: {epoch: 6, of: null, knows: []}
steps:
  - [CLUSTER_MEET, [r1, r3, r4, r5, r6, r2]]
  - [CLUSTER_REPLICATE, [r4, r1]]
  - [CLUSTER_REPLICATE, [r5, r2]]
  - [CLUSTER_REPLICATE, [r6, r3]]
