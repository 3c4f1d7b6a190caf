says: {cache_warm_rate: 0, cache_warm_memory: 1.0, cache_metrics_rate: 1, cache_metrics_every: 0h 1min}
