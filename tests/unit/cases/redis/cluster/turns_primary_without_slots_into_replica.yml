# r4 was detached or reset manually, and is needed as a replica.
servers:
  r4: {of: null}
steps:
  - [CLUSTER_REPLICATE, [r4, r1]]
