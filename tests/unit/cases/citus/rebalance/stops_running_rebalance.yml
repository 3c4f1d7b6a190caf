want: {stop: true}
have: {job: {id: 7, state: running}}
steps:
  - [CITUS_REBALANCE_STOP, 7]
