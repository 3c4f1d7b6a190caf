spec: {deployment: {mode: replication, sentinels: []}}
state: {nodes: {r1: {is_reachable: false, error: no route}, r2: {is_link_up: false}, r3: {is_link_up: false, offset: 110}}}
refused:
  - [REDIS_PRIMARY_UNREACHABLE, redis3, cistern_confirm=redis1]
