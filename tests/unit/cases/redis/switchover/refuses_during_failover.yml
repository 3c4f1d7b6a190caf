have: {primary: null, settled: false, why: '[SENTINEL_FAILOVER_IN_PROGRESS] cache'}
refused:
  - [SENTINEL_FAILOVER_IN_PROGRESS, cache]
