want: {nodes: [r1, r2, r3, r4, r5, r7], leaving: [r6]}
servers:
  r6: {up: false, failed: false}
  r7: {of: r3, machine: m1}
steps:
  - [CLUSTER_FORGET_NODE, r6, r6]
