have: {nodes: {c: null, w1: null, w2: null, w3: null}, shards: {c: null, w1: null, w2: null, w3: null}}
steps:
  - [CITUS_COORDINATOR_SET_ADDRESS, 10.0.0.10 5432]
  - [CITUS_NODE_ADD, w1]
  - [CITUS_NODE_ADD, w2]
  - [CITUS_NODE_ADD, w3]
