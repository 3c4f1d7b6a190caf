# Citus cannot compute the remaining moves while a rebalance is running.
want: {rebalance: true}
have: {job: {id: 7, state: running}}
steps:
  - CITUS_MOVE_WAIT
