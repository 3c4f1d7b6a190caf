deployment:
  is: {mode: sentinel}
  seen:
    nodes: {10.0.0.1 6379: {answers: false, why: no route}, 10.0.0.2 6379: {answers: false, why: it does not run}}
    sentinels: {10.0.0.1 26379: {answers: true, primary: 10.0.0.1 6379, replicas: [], flags: [master, s_down]}}
have: {running: null, running_version: null, unit: {active: inactive, pid: 0, started: 0}, stored: true}
refused: [SENTINEL_FAILOVER_PENDING, a, cache, no route]
