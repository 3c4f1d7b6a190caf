want: {nodes: {w2: {state: absent}}}
have: {probes: {w2: {reachable: false, error: connection refused, extension: null, wal_level: null}}}
refused:
  - [CITUS_NODE_UNREACHABLE, w2, connection refused, 8]
notes:
  - [CITUS_NODE_UNREACHABLE, w2, connection refused]
