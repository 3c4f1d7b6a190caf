# The new primary has no migrating flag, and accepts writes for keys that the target already has.
servers:
  r1: {of: r4}
  r4: {of: null, epoch: 9, slots: [0-5460], keys: {100: [a, b]}}
  r2: {marks: {100: [importing, r1]}, keys: {100: [b, c]}}
steps:
  - [CLUSTER_CLOSE_SLOTS, 1, 100, r2]
  - [CLUSTER_MIGRATE_SLOTS, 1, 100, [r4, r2]]
  - [CLUSTER_FAILOVER, [r4, r1]]
