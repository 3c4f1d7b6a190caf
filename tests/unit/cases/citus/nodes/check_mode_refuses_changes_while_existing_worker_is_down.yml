want: {check: true}
have: {nodes: {w3: null}, shards: {w3: null}, answers: {w2: {ok: false, message: timed out, extension: null, wal_level: null}}}
refused:
  - [CITUS_NODE_UNREACHABLE, w2, timed out]
notes:
  - [CITUS_NODE_UNREACHABLE, w2, timed out]
