# The replica takes over all slots at once. r1 is forgotten after it has stopped.
want: {nodes: [r2, r3, r4, r5, r6, r7], leaving: [r1]}
servers:
  r7: {of: r3, machine: m4}
steps:
  - [CLUSTER_FAILOVER, [r1, r4]]
  - [CLUSTER_REPLICATE, [r7, r4]]
  - [CLUSTER_FAILOVER, [r4, r7]]
