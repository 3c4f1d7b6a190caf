want: {nodes: [r1, r2, r3, r4, r5, r7], leaving: [r6]}
servers:
  r6: {up: false}
  r7: {knows: [], machine: m4}
steps:
  - [CLUSTER_MEET, [r7, r1]]
  - [CLUSTER_REPLICATE, [r7, r3]]
  - [CLUSTER_FORGET_NODE, r6, r6]
