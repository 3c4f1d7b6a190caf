state:
  decision: {primary: null, settled: false, reason: {code: SENTINEL_FAILOVER_IN_PROGRESS, problem: cache}}
refused:
  - [SENTINEL_FAILOVER_IN_PROGRESS, cache]
