want: {target: r1}
have: {nodes: {r1: {version: 6.0.16, settings: {min-replicas-to-write: 1000001}}}}
steps:
  - [SWITCHOVER_RESTORE_SETTING, min-replicas-to-write, redis1, 1]
