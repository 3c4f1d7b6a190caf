says: {cache_warm_rate: 0, cache_warm_maxmemory_ratio: 1.0, cache_metrics_rate: 1, cache_metrics_interval: 0h 1min}
