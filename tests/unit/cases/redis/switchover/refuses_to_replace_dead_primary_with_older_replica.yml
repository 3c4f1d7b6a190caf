spec: {target: r2, deployment: {mode: replication, sentinels: []}}
state: {nodes: {r1: {is_reachable: false, error: no route}, r2: {is_link_up: false}, r3: {is_link_up: false, offset: 110}}}
refused:
  - [SWITCHOVER_TARGET_BEHIND, redis3, redis2]
  - [REDIS_PRIMARY_UNREACHABLE, redis1]
