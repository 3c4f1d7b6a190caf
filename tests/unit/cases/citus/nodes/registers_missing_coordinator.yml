have: {nodes: {c: null}, shards: {c: null}}
steps:
  - [CITUS_COORDINATOR_SET_ADDRESS, 10.0.0.10 5432]
