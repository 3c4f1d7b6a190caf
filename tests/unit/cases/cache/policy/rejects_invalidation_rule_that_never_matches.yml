says: {cache_families: {unread_count: {invalidated_by: {message_sent: ['unread:{user2}']}}}}
errors: [[CACHE_RULE_NEVER_MATCHES, unread_count, cache_families, message_sent, ['unread:{user2}', 'unread_count:{user_id}']]]
