refused: [CLUSTER_SHARD_LOST, 192.0.2.3, 6379]
loses_data: true
unknown_nodes: [[r3, 192.0.2.3 6379, true, 10923-16383]]
want: {nodes: [r1, r2, r4, r5]}
servers:
  r3: {up: false}
  r6: null
