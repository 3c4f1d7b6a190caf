have: {shards: {w3: {count: 0, bytes: 0}}}
steps: []
notes:
  - [CITUS_NODE_HAS_NO_SHARDS, w3]
