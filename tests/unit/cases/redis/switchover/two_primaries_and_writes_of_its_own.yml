# what is ahead of the primary has taken writes: it is not ours to empty
have: {nodes: {r3: {role: primary, of: null, offset: 150}}}
refused:
  - [SWITCHOVER_INSTANCE_DIVERGED, [redis3, redis1]]
