deployment:
  is: {mode: sentinel}
  view: {sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master]}}}
spec: {force_restart: true}
steps:
  - [UNIT_RESTART, redis-server.service]
