refused: [CLUSTER_ORPHANED_KEYS, r4, 2]
loses_data: true
servers:
  r4: {of: null, keys: {100: [a, b]}}
