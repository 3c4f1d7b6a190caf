state: {nodes: {r3: {is_loading: true}}}
refused:
  - [REDIS_REPLICA_LOADING, redis3]
