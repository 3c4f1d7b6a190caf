want: {nodes: [r1, r2, r3, r4, r5, r6, r7]}
servers:
  r7: {knows: []}
steps:
  - [CLUSTER_MEET, [r7, r1]]
  - [CLUSTER_REPLICATE, [r7, r1]]
