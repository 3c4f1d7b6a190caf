# detached by hand, or made empty: it is needed as a replica
servers:
  r4: {of: null}
steps:
  - [CLUSTER_REPLICATE, [r4, r1]]
