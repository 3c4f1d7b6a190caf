spec: {target: r2}
state: {nodes: {r2: {priority: 0}}}
refused:
  - [SWITCHOVER_TARGET_PRIORITY_ZERO, redis2]
