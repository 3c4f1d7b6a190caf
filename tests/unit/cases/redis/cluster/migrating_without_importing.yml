# the target has heard of nothing: it is finished in this direction, which costs least
servers:
  r1: {marks: {100: [migrating, r2]}, keys: {100: [a, b]}}
steps:
  - [CLUSTER_MIGRATE_SLOTS, 1, 100, [r1, r2]]
