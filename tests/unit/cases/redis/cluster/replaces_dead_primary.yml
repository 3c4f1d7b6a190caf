# Both hosts are declared, with r7 as the replacement of r1.
unknown_nodes: []
want: {nodes: [r2, r3, r4, r5, r6, r7], leaving: [r1]}
servers:
  r1: {up: false, of: r4}
  r4: {of: null, epoch: 9, slots: [0-5460]}
  r7: {knows: [], machine: m4}
steps:
  - [CLUSTER_MEET, [r7, r2]]
  - [CLUSTER_REPLICATE, [r7, r4]]
  - [CLUSTER_FORGET_NODE, r1, r1]
