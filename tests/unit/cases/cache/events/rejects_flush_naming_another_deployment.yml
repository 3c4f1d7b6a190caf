says: {flush: cache, cache_invalidate: feeds}
deployments: [cache, feeds]
errors: [[CACHE_FLUSH_UNCONFIRMED, 'cache, feeds']]
