have: {nodes: {w3: null}, shards: {w3: null}, probes: {w3: {extension: 12.1-1}}}
refused:
  - [CITUS_NODE_VERSION_MISMATCH, [w3, 12.1-1, 13.2-1]]
notes:
  - [CITUS_NODE_VERSION_MISMATCH, [w3, 12.1-1, 13.2-1]]
