says: {cache_warm_rate: -1, cache_warm_maxmemory_ratio: 0, cache_metrics_rate: 0, cache_metrics_interval: 0min}
errors:
  - [VAR_OUT_OF_RANGE, cache_warm_maxmemory_ratio, 0]
  - [VAR_OUT_OF_RANGE, cache_warm_rate, -1]
  - [VAR_OUT_OF_RANGE, cache_metrics_rate, 0]
  - [CACHE_INTERVAL_INVALID, cache_metrics_interval, 0min]
