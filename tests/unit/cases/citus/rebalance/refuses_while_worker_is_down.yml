have: {answers: {w2: {ok: false, message: connection refused}}}
refused:
  - [CITUS_NODE_UNREACHABLE, w2, connection refused]
