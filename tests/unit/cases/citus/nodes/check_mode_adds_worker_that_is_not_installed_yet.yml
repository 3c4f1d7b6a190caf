# Check mode does not install the server of a new host.
want: {check: true}
have: {nodes: {w3: null}, shards: {w3: null}, answers: {w3: {ok: false, message: connection refused, extension: null}}}
steps:
  - [CITUS_NODE_ADD, w3]
notes:
  - [CITUS_NODE_UNREACHABLE, w3, connection refused]
