# The running job fails and reports the reason itself.
have: {job: {id: 7, state: running}, answers: {w2: {ok: false, message: connection refused}}}
steps:
  - CITUS_MOVE_WAIT
