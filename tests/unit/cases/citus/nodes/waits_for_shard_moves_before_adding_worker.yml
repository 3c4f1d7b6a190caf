have: {nodes: {w3: null}, shards: {w3: null}, job: {id: 7, state: running}}
steps:
  - CITUS_MOVE_WAIT
  - [CITUS_NODE_ADD, w3]
