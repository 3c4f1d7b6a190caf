have: {probes: {w2: {reachable: false, error: connection refused}}}
refused:
  - [CITUS_NODE_UNREACHABLE, w2, connection refused]
