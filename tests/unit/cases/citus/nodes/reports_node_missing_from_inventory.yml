want: {nodes: {w3: null}}
steps: []
notes:
  - [CITUS_NODE_NOT_IN_INVENTORY, 10.0.0.13 5432, 8]
