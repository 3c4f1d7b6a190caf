have: {nodes: {r2: {link: false}, r3: {answers: false, why: no route}}}
refused: [REDIS_REPLICA_LINK_DOWN, [redis2, redis1, REDIS_REPLICA_UNREACHABLE, redis3, no route]]
