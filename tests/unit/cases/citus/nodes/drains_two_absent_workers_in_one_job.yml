want: {nodes: {w2: {state: absent}, w3: {state: absent}}}
steps:
  - [CITUS_NODE_DISALLOW_SHARDS, w2]
  - [CITUS_NODE_DISALLOW_SHARDS, w3]
  - [CITUS_NODE_DRAIN, 'w2, w3', 160 MB]
  - CITUS_MOVE_WAIT
  - [CITUS_NODE_REMOVE, w2]
  - [CITUS_NODE_REMOVE, w3]
