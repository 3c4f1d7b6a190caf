have: {nodes: {r3: {link: false}}}
refused:
  - [REDIS_REPLICA_LINK_DOWN, [redis3, redis1]]
