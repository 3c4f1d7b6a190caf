says: {cache_flush: 'true'}
errors: [[CACHE_FLUSH_UNCONFIRMED, cistern_confirm=cache]]
