want: {nodes: [r2, r3, r4, r5, r6, r7], leaving: [r1]}
servers:
  r1: {up: false, failed: false, of: r4}
  r4: {of: null, epoch: 9, slots: [0-5460]}
  r7: {of: r4, machine: m4}
steps:
  - [CLUSTER_FORGET_NODE, r1, r1]
  - [CLUSTER_FAILOVER, [r4, r7]]
