have: {answers: {w2: {ok: false, message: connection refused, extension: null, wal_level: null}}}
steps: []
notes:
  - [CITUS_NODE_UNREACHABLE, w2, connection refused]
