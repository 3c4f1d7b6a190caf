# The target has no importing flag. Finishing the migration is the cheapest repair.
servers:
  r1: {marks: {100: [migrating, r2]}, keys: {100: [a, b]}}
steps:
  - [CLUSTER_MIGRATE_SLOTS, 1, 100, [r1, r2]]
