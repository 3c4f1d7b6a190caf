have: {nodes: {r3: {role: primary, of: null, offset: 0, history: [z, '0000000000000000000000000000000000000000']}}}
refused:
  - [SWITCHOVER_INSTANCE_DIVERGED, [redis3, redis1]]
