# The switchover adds 1000000 to a value, so 1000000 stands for 0.
spec: {target: r1}
state: {nodes: {r3: {priority: 1000000}}, settings: {r1: {min-replicas-to-write: 1000000}}}
steps:
  - [SWITCHOVER_RESTORE_SETTING, min-replicas-to-write, redis1, 0]
  - [SWITCHOVER_RESTORE_PRIORITY, redis3, 0]
