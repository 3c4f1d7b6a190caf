# There is no replica to switch over to.
deployment:
  is:
    mode: sentinel
    me: 10.0.0.1 6379
    nodes: [{host: a, address: 10.0.0.1, port: 6379}]
  view: {sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master]}}}
spec: {force_restart: true}
state: {replicaof: ''}
steps:
  - [UNIT_RESTART, redis-server.service]
