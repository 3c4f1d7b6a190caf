deployment:
  is: {mode: sentinel}
  view:
    nodes: {10.0.0.1 6379: {is_reachable: false, error: no route}, 10.0.0.2 6379: {is_reachable: false, error: it does not run}}
    sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master, s_down]}}
state: {running: null, running_version: null, unit: {active: inactive, pid: 0, started: 0}, has_data_files: true}
refused: [SENTINEL_FAILOVER_PENDING, a, cache, no route]
