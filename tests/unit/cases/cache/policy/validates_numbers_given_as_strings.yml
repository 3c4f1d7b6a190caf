says: {cache_warm_rate: "-4", cache_metrics_rate: "0", cache_warm_maxmemory_ratio: "0.8"}
errors:
  - [VAR_WRONG_TYPE, cache_warm_maxmemory_ratio, "'0.8'"]
  - [VAR_OUT_OF_RANGE, cache_warm_rate, -4]
  - [VAR_OUT_OF_RANGE, cache_metrics_rate, 0]
