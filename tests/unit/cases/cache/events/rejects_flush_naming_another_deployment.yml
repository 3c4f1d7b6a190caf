says: {cache_flush: true, cistern_target: feeds, cistern_confirm: cache}
deployments: [cache, feeds]
errors: [[CACHE_FLUSH_UNCONFIRMED, cistern_confirm=feeds]]
