says: {cache_family: message}
deployments: []
errors: [[CACHE_NO_FAMILIES, cistern_target]]
