have:
  nodes: {w3: null}
  shards: {w3: null, w2: {count: 0, bytes: 0}}
  probes: {w2: {reachable: false, error: timed out, extension: null, wal_level: null}}
refused:
  - [CITUS_NODE_UNREACHABLE, w2, timed out]
notes:
  - [CITUS_NODE_UNREACHABLE, w2, timed out]
  - [CITUS_NODE_HAS_NO_SHARDS, w2]
