state: {nodes: {r3: {role: primary, upstream: null, offset: 0, replication_id: z, previous_id: null}}}
refused:
  - [SWITCHOVER_INSTANCE_DIVERGED, [redis3, redis1]]
