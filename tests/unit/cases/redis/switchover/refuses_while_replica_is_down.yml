want: {target: r2}
have: {nodes: {r3: {answers: false, why: no route}}}
refused:
  - [REDIS_REPLICA_UNREACHABLE, redis3, no route]
