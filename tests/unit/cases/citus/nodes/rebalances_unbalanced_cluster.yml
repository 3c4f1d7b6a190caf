want: {rebalance: true}
have: {uneven: 4}
steps:
  - CITUS_REBALANCE_START
  - CITUS_MOVE_WAIT
