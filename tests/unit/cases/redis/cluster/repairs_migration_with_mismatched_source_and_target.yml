# The flags of r1 and r2 both name r3, which has no flag. r2 already has keys of the slot.
servers:
  r1: {marks: {100: [migrating, r3]}, keys: {100: [a]}}
  r2: {marks: {100: [importing, r3]}, keys: {100: [b]}}
steps:
  - [CLUSTER_CLOSE_SLOTS, 1, 100, r2]
  - [CLUSTER_MIGRATE_SLOTS, 1, 100, [r1, r2]]
