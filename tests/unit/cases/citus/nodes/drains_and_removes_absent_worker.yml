want: {nodes: {w3: {state: absent}}}
steps:
  - [CITUS_NODE_DISALLOW_SHARDS, w3]
  - [CITUS_NODE_DRAIN, w3, 80 MB]
  - CITUS_MOVE_WAIT
  - [CITUS_NODE_REMOVE, w3]
