want: {rebalance: true}
have: {shards: {w3: {count: 0, bytes: 0}}, moves: [{tables: [users], bytes: 0, source: w1, target: w3}]}
steps:
  - CITUS_REBALANCE_START
  - CITUS_MOVE_WAIT
