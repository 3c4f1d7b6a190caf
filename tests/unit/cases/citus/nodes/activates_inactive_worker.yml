have: {nodes: {w2: {active: false, synced: false}}}
steps:
  - [CITUS_NODE_ACTIVATE, w2]
