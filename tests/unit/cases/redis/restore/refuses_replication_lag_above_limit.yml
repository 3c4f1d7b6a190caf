have: {nodes: {r1: {offset: 1048677}, r2: {offset: 1048677}}}
refused: [REDIS_REPLICA_LAGGING, [redis3, 1048577, redis1]]
