servers:
  r1: {marks: {100: [migrating, r2]}, keys: {100: [a]}}
  r2: {marks: {100: [importing, r1]}, keys: {100: [b, c]}}
steps:
  - [CLUSTER_MIGRATE_SLOTS, 1, 100, [r1, r2]]
