# a drain that failed leaves the node out of placement
have: {nodes: {w2: {takes: false}}}
steps:
  - [CITUS_NODE_ALLOW_SHARDS, w2]
