want: {nodes: {w3: {state: absent}}}
have: {job: {id: 7, state: running}}
steps:
  - CITUS_MOVE_WAIT
  - [CITUS_NODE_DISALLOW_SHARDS, w3]
  - [CITUS_NODE_DRAIN, w3, 80 MB]
  - CITUS_MOVE_WAIT
  - [CITUS_NODE_REMOVE, w3]
