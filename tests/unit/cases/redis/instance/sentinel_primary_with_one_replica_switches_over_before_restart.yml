deployment:
  is:
    mode: sentinel
    me: 10.0.0.1 6379
    nodes:
      - {host: a, address: 10.0.0.1, port: 6379, endpoint: 10.0.0.1 6379}
      - {host: b, address: 10.0.0.2, port: 6379, endpoint: 10.0.0.2 6379}
  seen: {sentinels: {10.0.0.1 26379: {answers: true, primary: 10.0.0.1 6379, replicas: [], flags: [master]}}}
want: {force_restart: true}
have: {replicaof: ''}
steps:
  - [REDIS_SWITCH_OVER]
  - [UNIT_RESTART, redis-server.service]
