says: {cache_event: user_updated, user_id: '', username: '', email: ''}
errors: [[CACHE_EVENT_NO_TARGETS, user_updated]]
