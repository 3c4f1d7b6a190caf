check_mode: true
have: {nodes: {w3: null}, shards: {w3: null}, probes: {w2: {reachable: false, error: timed out, extension: null, wal_level: null}}}
refused:
  - [CITUS_NODE_UNREACHABLE, w2, timed out]
notes:
  - [CITUS_NODE_UNREACHABLE, w2, timed out]
