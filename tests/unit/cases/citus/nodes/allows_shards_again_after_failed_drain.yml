# A failed drain leaves the node excluded from shard placement.
have: {nodes: {w2: {takes: false}}}
steps:
  - [CITUS_NODE_ALLOW_SHARDS, w2]
