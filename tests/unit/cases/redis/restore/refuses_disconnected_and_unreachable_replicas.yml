have: {nodes: {r2: {is_link_up: false}, r3: {is_reachable: false, error: no route}}}
refused: [REDIS_REPLICA_LINK_DOWN, [redis2, redis1, REDIS_REPLICA_UNREACHABLE, redis3, no route]]
