# Check mode does not install the server of a new host.
check_mode: true
have: {nodes: {w3: null}, shards: {w3: null}, probes: {w3: {reachable: false, error: connection refused, extension: null}}}
steps:
  - [CITUS_NODE_ADD, w3]
notes:
  - [CITUS_NODE_UNREACHABLE, w3, connection refused]
