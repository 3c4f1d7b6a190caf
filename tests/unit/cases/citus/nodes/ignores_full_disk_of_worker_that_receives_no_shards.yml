# w2 has no free space, but all shards move to the new worker.
want: {nodes: {w1: {state: absent}}, free_bytes: {w2: 0, w3: 100663296}}
have: {nodes: {w3: null}, shards: {w3: null}}
steps:
  - [CITUS_NODE_ADD, w3]
  - [CITUS_NODE_DISALLOW_SHARDS, w1]
  - [CITUS_NODE_DRAIN, w1, 80 MB]
  - CITUS_MOVE_WAIT
  - [CITUS_NODE_REMOVE, w1]
