have: {nodes: {w3: null}, shards: {w3: null}, answers: {w3: {ok: false, message: connection refused, extension: null}}}
refused:
  - [CITUS_NODE_UNREACHABLE, w3, connection refused]
notes:
  - [CITUS_NODE_UNREACHABLE, w3, connection refused]
