# No other node can change while one node is unreachable.
want: {nodes: {w2: {state: absent}}}
have:
  nodes: {w3: null}
  shards: {w3: null, w2: {count: 0}}
  probes: {w2: {reachable: false, error: connection refused, extension: null, wal_level: null}}
steps:
  - [CITUS_NODE_REMOVE_UNREACHABLE, w2]
  - [CITUS_NODE_ADD, w3]
notes:
  - [CITUS_NODE_UNREACHABLE, w2, connection refused]
