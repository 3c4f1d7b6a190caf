have: {nodes: {r3: {loading: true}}}
refused:
  - [REDIS_REPLICA_LOADING, redis3]
