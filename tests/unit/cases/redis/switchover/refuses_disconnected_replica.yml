state: {nodes: {r3: {is_link_up: false}}}
refused:
  - [REDIS_REPLICA_LINK_DOWN, [redis3, redis1]]
