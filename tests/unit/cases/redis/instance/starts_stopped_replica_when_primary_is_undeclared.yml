# Its redis.conf names the primary to follow.
deployment:
  is: {mode: sentinel}
  seen:
    nodes: {10.0.0.2 6379: {answers: false, why: it does not run}}
    sentinels: {10.0.0.1 26379: {answers: true, primary: 10.0.0.9 6379, replicas: [], flags: [master]}}
have: {running: null, running_version: null, unit: {active: inactive, pid: 0, started: 0}}
steps:
  - [UNIT_START, redis-server.service]
