servers:
  r4: {of: r5}
steps:
  - [CLUSTER_REPLICATE, [r4, r1]]
