have: {nodes: {w3: null}, shards: {w3: null}, probes: {w2: {reachable: false, error: connection refused, extension: null, wal_level: null}}}
refused:
  - [CITUS_NODE_UNREACHABLE, w2, connection refused]
notes:
  - [CITUS_NODE_UNREACHABLE, w2, connection refused]
