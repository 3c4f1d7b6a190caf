says: {event: message_sent, family: message, flush: cache}
errors: [[VAR_REPLACED, cache_event], [VAR_REPLACED, cache_family], [VAR_REPLACED, cache_flush]]
