# Its offset is lower than the primary's, but beyond the point at which it was promoted.
want: {deployment: {mode: replication}}
have: {nodes: {r2: {role: primary, of: null, history: [b, a], shared: 51, offset: 80}}}
refused:
  - [SWITCHOVER_INSTANCE_DIVERGED, redis2, redis1]
