servers:
  r1: {slots: [0-5000], keys: {5100: [a]}}
steps:
  - [CLUSTER_ASSIGN_SLOTS, r1, 460, 5001-5460]
