want: {nodes: {w3: {state: absent}}}
have: {nodes: {w3: {should_have_shards: false}}}
steps:
  - [CITUS_NODE_DRAIN, w3, 80 MB]
  - CITUS_MOVE_WAIT
  - [CITUS_NODE_REMOVE, w3]
