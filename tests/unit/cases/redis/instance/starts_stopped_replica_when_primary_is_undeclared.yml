# Its redis.conf names the primary to follow.
deployment:
  is: {mode: sentinel}
  view:
    nodes: {10.0.0.2 6379: {is_reachable: false, error: it does not run}}
    sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.9 6379, replicas: [], flags: [master]}}
state: {running: null, running_version: null, unit: {active: inactive, pid: 0, started: 0}}
steps:
  - [UNIT_START, redis-server.service]
