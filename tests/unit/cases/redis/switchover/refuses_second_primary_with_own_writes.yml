# An instance ahead of the primary has accepted writes, which must not be discarded.
state: {nodes: {r3: {role: primary, upstream: null, offset: 150}}}
refused:
  - [SWITCHOVER_INSTANCE_DIVERGED, [redis3, redis1]]
