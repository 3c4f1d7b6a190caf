says: {cache_warm_maxmemory_ratio: 1.01}
errors: [[VAR_OUT_OF_RANGE, cache_warm_maxmemory_ratio, 1.01]]
