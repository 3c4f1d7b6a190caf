deployment:
  is: {mode: sentinel}
  view: {sentinels: {10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master, failover_in_progress]}}}
refused: [SENTINEL_FAILOVER_IN_PROGRESS, cache]
