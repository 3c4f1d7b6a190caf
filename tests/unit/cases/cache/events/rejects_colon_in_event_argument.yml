says: {cache_event: message_sent, user1: '7:8', user2: 1}
errors: [[CACHE_EVENT_ARGUMENT_INVALID, user1, '7:8']]
