# Its offset is lower than the primary's, but beyond the point at which it was promoted.
spec: {deployment: {mode: replication}}
state:
  nodes:
    r2: {role: primary, upstream: null, replication_id: b, previous_id: a, fork_offset: 51, offset: 80}
refused:
  - [SWITCHOVER_INSTANCE_DIVERGED, redis2, redis1]
