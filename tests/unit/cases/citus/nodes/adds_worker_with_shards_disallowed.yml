want: {nodes: {w3: {shards: false}}}
have: {nodes: {w3: null}, shards: {w3: null}}
steps:
  - [CITUS_NODE_ADD, w3]
  - [CITUS_NODE_DISALLOW_SHARDS, w3]
