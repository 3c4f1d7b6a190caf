deployments: [cache, feeds]
says: {family: message}
errors: [[CACHE_DEPLOYMENT_REQUIRED, cache_invalidate, 'cache, feeds']]
