deployment:
  is: {mode: sentinel}
  view:
    sentinels:
      10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [], flags: [master]}
      10.0.0.2 26379: {is_reachable: true, primary: 10.0.0.3 6379, replicas: [], flags: [master]}
refused: [SENTINEL_PRIMARY_DISAGREEMENT, [a, c]]
