servers:
  r1: {marks: {100: [migrating, r9]}, keys: {100: [a]}}
steps:
  - [CLUSTER_CLOSE_SLOTS, 1, 100, r1]
