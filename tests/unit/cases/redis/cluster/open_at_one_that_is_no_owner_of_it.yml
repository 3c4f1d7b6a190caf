# r2 gives away what it does not have, to one that does not wait
servers:
  r2: {marks: {100: [migrating, r3]}}
steps:
  - [CLUSTER_CLOSE_SLOTS, 1, 100, r2]
