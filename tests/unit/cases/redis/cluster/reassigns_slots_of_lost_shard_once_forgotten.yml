# All nodes have forgotten the previous owner of the slots.
servers:
  r1: {epoch: 0, slots: [], knows: []}
  r4: {of: null, epoch: 0, knows: []}
steps:
  - [CLUSTER_ASSIGN_SLOTS, r1, 5461, 0-5460]
  - [CLUSTER_MEET, [r1, r4, r2]]
  - [CLUSTER_REPLICATE, [r4, r1]]
