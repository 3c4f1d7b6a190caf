says: {cache_metrics_rate: -4, cache_metrics_interval: now and then}
errors:
  - [VAR_OUT_OF_RANGE, cache_metrics_rate, -4]
  - [CACHE_INTERVAL_INVALID, cache_metrics_interval, now and then]
