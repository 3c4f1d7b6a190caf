# Otherwise the previous node ID would stay in the cluster as failed.
unknown_nodes: []
servers:
  r1: {epoch: 0, slots: [], knows: []}
  old: {host: r1, up: false, of: r4}
  r4: {of: null, epoch: 9, slots: [0-5460]}
steps:
  - [CLUSTER_MEET, [r1, r2]]
  - [CLUSTER_REPLICATE, [r1, r4]]
  - [CLUSTER_FORGET_NODE, r1, old]
