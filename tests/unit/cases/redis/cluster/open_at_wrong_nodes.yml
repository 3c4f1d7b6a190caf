# the owner names one that knows of nothing, and two others wait for it: one of them has keys
servers:
  r1: {marks: {100: [migrating, r3]}, keys: {100: [a]}}
  r2: {marks: {100: [importing, r3]}, keys: {100: [b]}}
steps:
  - [CLUSTER_CLOSE_SLOTS, 1, 100, r2]
  - [CLUSTER_MIGRATE_SLOTS, 1, 100, [r1, r2]]
