# A failed drain leaves the node excluded from shard placement.
have: {nodes: {w2: {should_have_shards: false}}}
steps:
  - [CITUS_NODE_ALLOW_SHARDS, w2]
