want: {rebalance: true}
have: {moves: [{tables: [users], bytes: 0, source: w1, target: w3}]}
steps:
  - CITUS_REBALANCE_START
  - CITUS_MOVE_WAIT
