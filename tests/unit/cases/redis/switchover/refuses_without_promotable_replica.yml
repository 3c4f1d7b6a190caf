state: {nodes: {r2: {priority: 0}, r3: {priority: 0}}}
refused:
  - [SWITCHOVER_NO_CANDIDATE, cache]
