spec: {deployment: {mode: replication, sentinels: []}}
state: {nodes: {r1: {is_reachable: false, error: no route}, r2: {is_link_up: false}, r3: {age: 1}}}
refused:
  - [REDIS_PRIMARY_UNAVAILABLE, redis1, redis3]
