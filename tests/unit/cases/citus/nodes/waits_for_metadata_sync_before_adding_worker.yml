have: {nodes: {w2: {synced: false}, w3: null}, shards: {w3: null}}
steps:
  - CITUS_METADATA_WAIT
  - [CITUS_NODE_ADD, w3]
