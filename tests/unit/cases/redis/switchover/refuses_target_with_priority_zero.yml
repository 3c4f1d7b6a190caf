want: {target: r2}
have: {nodes: {r2: {priority: 0}}}
refused:
  - [SWITCHOVER_TARGET_PRIORITY_ZERO, redis2]
