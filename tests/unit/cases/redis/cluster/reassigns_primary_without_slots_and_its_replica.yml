servers:
  r4: {of: null}
  r5: {of: r4}
steps:
  - [CLUSTER_REPLICATE, [r4, r1]]
  - [CLUSTER_REPLICATE, [r5, r2]]
