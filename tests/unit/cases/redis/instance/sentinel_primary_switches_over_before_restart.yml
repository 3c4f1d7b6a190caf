deployment:
  is: {mode: sentinel, me: 10.0.0.1 6379}
  view: {sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master]}}}
spec: {immutable: {'6.0': [databases]}}
state: {replicaof: '', running: {databases: '8'}}
steps:
  - [REDIS_SWITCH_OVER]
  - [UNIT_RESTART, redis-server.service, [databases, 8, 16]]
