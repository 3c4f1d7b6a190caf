says: {flush: 'true'}
errors: [[CACHE_FLUSH_UNCONFIRMED, cache]]
