have: {job: {id: 7, state: running}}
steps:
  - CITUS_MOVE_WAIT
