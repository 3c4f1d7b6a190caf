state: {nodes: {r1: {offset: 9000000}, r2: {offset: 9000000}}}
refused:
  - [REDIS_REPLICA_LAGGING, [redis3, 8999900, redis1]]
