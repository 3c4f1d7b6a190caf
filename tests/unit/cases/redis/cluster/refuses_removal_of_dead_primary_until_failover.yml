refused: [CLUSTER_FAILOVER_PENDING, r1, r4, cluster-node-timeout]
want: {nodes: [r2, r3, r4, r5, r6, r7], leaving: [r1]}
servers:
  r1: {up: false}
  r7: {of: r3, machine: m4}
