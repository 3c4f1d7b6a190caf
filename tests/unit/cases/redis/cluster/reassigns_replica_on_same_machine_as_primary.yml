servers:
  r4: {machine: m1}
  r6: {machine: m2}
steps:
  - [CLUSTER_REPLICATE, [r4, r3]]
  - [CLUSTER_REPLICATE, [r6, r1]]
