have: {nodes: {w3: null}, shards: {w3: null}, probes: {w3: {reachable: false, error: connection refused, extension: null}}}
refused:
  - [CITUS_NODE_UNREACHABLE, w3, connection refused]
notes:
  - [CITUS_NODE_UNREACHABLE, w3, connection refused]
