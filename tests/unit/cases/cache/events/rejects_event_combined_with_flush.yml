says: {event: message_sent, flush: cache}
errors: [[CACHE_TARGET_AMBIGUOUS, event, flush]]
