want: {nodes: {w3: {shards: false}}}
have: {shards: {w3: {count: 0, bytes: 0}}}
steps:
  - [CITUS_NODE_DISALLOW_SHARDS, w3]
