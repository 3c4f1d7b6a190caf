# The run was interrupted during the 60 seconds in which nodes ignore gossip about a forgotten node.
want: {leaving: [r7]}
servers:
  r1: {knows: [r2, r3, r4, r5, r6]}
  r2: {knows: [r1, r3, r4, r5, r6]}
  r7: {up: false, of: r1}
steps:
  - [CLUSTER_FORGET_NODE, r7, r7]
