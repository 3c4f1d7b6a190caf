spec: {target: r3}
state: {nodes: {r3: {is_reachable: false, error: no route}}}
refused:
  - [REDIS_REPLICA_UNREACHABLE, redis3, no route]
