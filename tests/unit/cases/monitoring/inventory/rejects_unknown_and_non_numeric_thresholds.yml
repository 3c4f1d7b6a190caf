all: {monitoring_thresholds: {memory_ratios: 0.9, hit_rate: high}}
errors:
  - [VAR_UNKNOWN_KEY, memory_ratios, monitoring_thresholds, memory_ratio]
  - [VAR_WRONG_TYPE, hit_rate, monitoring_thresholds, high]
