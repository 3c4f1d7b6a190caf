have: {probes: {w2: {reachable: false, error: connection refused, extension: null, wal_level: null}}}
steps: []
notes:
  - [CITUS_NODE_UNREACHABLE, w2, connection refused]
