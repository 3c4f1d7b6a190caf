# what it waits for fails, and says why
have: {job: {id: 7, state: running}, answers: {w2: {ok: false, message: connection refused}}}
steps:
  - CITUS_MOVE_WAIT
