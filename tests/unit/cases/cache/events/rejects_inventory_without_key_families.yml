says: {family: message}
deployments: []
errors: [[CACHE_NO_FAMILIES, cache_invalidate]]
