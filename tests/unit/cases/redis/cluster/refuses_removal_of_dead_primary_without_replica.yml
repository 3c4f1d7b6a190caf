refused: [CLUSTER_SHARD_LOST, 5461, 0-5460, feed, r1]
loses_data: true
want: {nodes: [r2, r3, r4, r5, r6, r7], leaving: [r1]}
servers:
  r1: {up: false}
  r4: {of: r2, machine: m3}
  r7: {of: r3, machine: m4}
