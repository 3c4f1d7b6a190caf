want: {nodes: [r1, r2, r3, r4, r5, r6, r7, r8], rebalance: false}
servers:
  r1: {slots: [0-4460]}
  r7: {epoch: 9, slots: [4461-5460], machine: m4, marks: {16383: [importing, r3]}}
  r8: {of: r1, machine: m4}
  r4: {of: r7}
steps:
  - [CLUSTER_CLOSE_SLOTS, 1, 16383, r7]
