servers:
  r1: {keys: {100: [a, b]}}
  r2: {marks: {100: [importing, r1]}}
steps:
  - [CLUSTER_MIGRATE_SLOTS, 1, 100, [r1, r2]]
