# Versions differ during an upgrade, which changes one node at a time.
have: {nodes: {w3: null}, shards: {w3: null}, probes: {w2: {extension: 13.1-1}}}
steps:
  - [CITUS_NODE_ADD, w3]
