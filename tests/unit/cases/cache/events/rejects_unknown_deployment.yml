says: {family: message, cache_invalidate: feed}
deployments: [cache, feeds]
errors: [[CACHE_DEPLOYMENT_UNKNOWN, cache_invalidate, [feed, feeds, 'cache, feeds']]]
