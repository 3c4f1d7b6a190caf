have: {nodes: {w3: null}, shards: {w3: null}, probes: {w2: {wal_level: replica}}}
steps:
  - [CITUS_NODE_ADD, w3]
