# A node that is not in the inventory is identified by its address.
want: {nodes: {w3: null}}
have:
  nodes: {w2: null}
  shards: {w2: null}
  probes: {w3: {reachable: false, error: timed out, extension: null, wal_level: null}}
refused:
  - [CITUS_NODE_UNREACHABLE, 10.0.0.13 5432, timed out]
notes:
  - [CITUS_NODE_NOT_IN_INVENTORY, 10.0.0.13 5432, 8]
  - [CITUS_NODE_UNREACHABLE, 10.0.0.13 5432, timed out]
