have: {nodes: {w3: null}, shards: {w3: null}}
steps:
  - [CITUS_NODE_ADD, w3]
