all: {monitoring_thresholds: {evictions: 0, hit_rate_lookups: true, memory_ratio: 1, hit_rate: 0}}
errors:
  - [VAR_WRONG_TYPE, hit_rate_lookups, monitoring_thresholds, 'True']
  - [VAR_OUT_OF_RANGE, memory_ratio, monitoring_thresholds, 1]
  - [VAR_OUT_OF_RANGE, hit_rate, monitoring_thresholds, 0]
