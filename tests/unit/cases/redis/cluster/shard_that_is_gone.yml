refused: [CLUSTER_SHARD_LOST, 5461, 0-5460, feed, 192.0.2.1, 6379]
loses_data: true
servers:
  r1: {epoch: 0, slots: [], knows: []}
  old: {host: r1, up: false, epoch: 1, slots: [0-5460]}
  r4: {of: null, epoch: 0, knows: []}
