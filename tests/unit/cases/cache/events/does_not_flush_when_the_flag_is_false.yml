says: {cache_flush: 'false', cistern_confirm: cache}
errors: [[CACHE_TARGET_MISSING]]
