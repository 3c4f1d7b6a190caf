want: {rebalance: true}
have: {nodes: {w3: null}, shards: {w3: null}, job: {id: 7, state: running}, moves: [{tables: [users], bytes: 0, source: w1, target: w3}]}
steps:
  - CITUS_MOVE_WAIT
  - [CITUS_NODE_ADD, w3]
  - CITUS_REBALANCE_START
  - CITUS_MOVE_WAIT
