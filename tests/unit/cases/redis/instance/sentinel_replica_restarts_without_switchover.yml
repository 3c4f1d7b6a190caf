deployment:
  is: {mode: sentinel}
  seen: {sentinels: {10.0.0.1 26379: {answers: true, primary: 10.0.0.1 6379, replicas: [], flags: [master]}}}
want: {force_restart: true}
steps:
  - [UNIT_RESTART, redis-server.service]
