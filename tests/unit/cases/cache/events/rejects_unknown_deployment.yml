says: {cache_family: message, cistern_target: feed}
deployments: [cache, feeds]
errors: [[CACHE_DEPLOYMENT_UNKNOWN, cistern_target, [feed, feeds, 'cache, feeds']]]
