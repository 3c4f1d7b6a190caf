have: {nodes: {w3: null}, shards: {w3: null}, answers: {w2: {ok: false, message: connection refused, extension: null, wal_level: null}}}
refused:
  - [CITUS_NODE_UNREACHABLE, w2, connection refused]
notes:
  - [CITUS_NODE_UNREACHABLE, w2, connection refused]
