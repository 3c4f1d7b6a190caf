deployments: [cache, feeds]
says: {cache_family: message}
errors: [[CACHE_DEPLOYMENT_REQUIRED, cistern_target, 'cache, feeds']]
