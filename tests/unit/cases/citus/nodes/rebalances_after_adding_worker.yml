want: {rebalance: true}
have: {nodes: {w3: null}, shards: {w3: null}}
steps:
  - [CITUS_NODE_ADD, w3]
  - CITUS_REBALANCE_START
  - CITUS_MOVE_WAIT
