want: {nodes: {w1: {state: absent}}}
have: {nodes: {w3: null}, shards: {w3: null}}
steps:
  - [CITUS_NODE_ADD, w3]
  - [CITUS_NODE_DISALLOW_SHARDS, w1]
  - [CITUS_NODE_DRAIN, w1, 80 MB]
  - CITUS_MOVE_WAIT
  - [CITUS_NODE_REMOVE, w1]
