# while it runs the server cannot tell what would be left
want: {rebalance: true}
have: {job: {id: 7, state: running}}
steps:
  - CITUS_MOVE_WAIT
