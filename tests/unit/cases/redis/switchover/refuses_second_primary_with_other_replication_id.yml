have: {nodes: {r3: {role: primary, of: null, offset: 0, history: [z, null]}}}
refused:
  - [SWITCHOVER_INSTANCE_DIVERGED, [redis3, redis1]]
