says: {cache_event: mesage_sent}
errors: [[CACHE_EVENT_UNKNOWN, [mesage_sent, message_sent, user_updated, messages_read]]]
