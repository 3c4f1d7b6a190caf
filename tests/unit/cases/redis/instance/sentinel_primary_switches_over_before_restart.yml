deployment:
  is: {mode: sentinel, me: 10.0.0.1 6379}
  seen: {sentinels: {10.0.0.1 26379: {answers: true, primary: 10.0.0.1 6379, replicas: [], flags: [master]}}}
want: {immutable: [databases]}
have: {replicaof: '', running: {databases: '8'}}
steps:
  - [REDIS_SWITCH_OVER]
  - [UNIT_RESTART, redis-server.service, [databases, 8, 16]]
