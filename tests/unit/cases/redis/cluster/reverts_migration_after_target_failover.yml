# The promoted replica has the migrated keys, but no importing flag.
servers:
  r1: {marks: {100: [migrating, r2]}, keys: {100: [a]}}
  r2: {of: r5}
  r5: {of: null, epoch: 9, slots: [5461-10922], keys: {100: [b, c]}}
steps:
  - [CLUSTER_RETURN_KEYS, 1, 100, [r5, r1]]
  - [CLUSTER_FAILOVER, [r5, r2]]
