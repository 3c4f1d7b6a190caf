have: {nodes: {r1: {answers: false, why: no route}}}
refused:
  - [REDIS_PRIMARY_UNAVAILABLE, redis1]
