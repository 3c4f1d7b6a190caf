all: {monitoring_thresholds: {memory_ratio: 7, hit_rate: 80, cache_unknown_ratio: 0, evictions: -1, hit_rate_lookups: 5}}
errors:
  - [VAR_OUT_OF_RANGE, memory_ratio, monitoring_thresholds, 7]
  - [VAR_OUT_OF_RANGE, hit_rate, monitoring_thresholds, 80]
  - [VAR_OUT_OF_RANGE, cache_unknown_ratio, monitoring_thresholds, 0]
  - [VAR_OUT_OF_RANGE, evictions, monitoring_thresholds, -1]
