servers:
  r4: {of: r2, machine: m3}
steps:
  - [CLUSTER_REPLICATE, [r5, r1]]
