spec: {target: r1}
state: {nodes: {r1: {version: 6.0.16}}, settings: {r1: {min-replicas-to-write: 1000001}}}
steps:
  - [SWITCHOVER_RESTORE_SETTING, min-replicas-to-write, redis1, 1]
