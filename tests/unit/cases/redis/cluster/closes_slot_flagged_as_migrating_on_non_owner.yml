# r2 does not own the slot, and r3 is not importing it.
servers:
  r2: {marks: {100: [migrating, r3]}}
steps:
  - [CLUSTER_CLOSE_SLOTS, 1, 100, r2]
