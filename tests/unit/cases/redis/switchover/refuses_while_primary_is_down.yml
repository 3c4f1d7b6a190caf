state: {nodes: {r1: {is_reachable: false, error: no route}}}
refused:
  - [REDIS_PRIMARY_UNAVAILABLE, redis1]
