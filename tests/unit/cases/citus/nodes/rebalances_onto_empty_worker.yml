want: {rebalance: true}
have: {shards: {w3: {count: 0, bytes: 0}}, uneven: 8}
steps:
  - CITUS_REBALANCE_START
  - CITUS_MOVE_WAIT
