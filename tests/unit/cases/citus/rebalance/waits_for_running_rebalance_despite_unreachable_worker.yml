# The running job fails and reports the reason itself.
have: {job: {id: 7, state: running}, probes: {w2: {reachable: false, error: connection refused}}}
steps:
  - CITUS_MOVE_WAIT
