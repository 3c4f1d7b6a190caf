want: {nodes: [r1, r2, r3, r4, r5, r6, r7, r8], rebalance: false}
servers:
  r7: {knows: [], machine: m4}
  r8: {knows: [], machine: m4}
steps:
  - [CLUSTER_MEET, [r7, r8, r1]]
  - [CLUSTER_REPLICATE, [r8, r1]]
  - [CLUSTER_REPLICATE, [r4, r7]]
