says: {cache_event: message_sent, user1: 7}
errors: [[CACHE_EVENT_ARGUMENT_MISSING, [user2, message_sent, 'user1, user2'], "user2=''"]]
