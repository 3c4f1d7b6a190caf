refused: [CLUSTER_SHARD_LOST, 5461, 0-5460, feed, r1]
loses_data: true
servers:
  r1: {epoch: 0, slots: [], knows: []}
  old: {host: r1, up: false, epoch: 1, slots: [0-5460]}
  r4: {of: null, epoch: 0, knows: []}
