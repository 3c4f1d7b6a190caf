says: {cache_event: message_sent, cache_flush: true, cistern_confirm: cache}
errors: [[CACHE_TARGET_AMBIGUOUS, cache_event, cache_flush]]
