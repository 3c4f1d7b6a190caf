says: {cache_flush: 'true', cistern_target: cache, cistern_confirm: 'feeds,cache'}
deployments: [cache, feeds]
flush: true
