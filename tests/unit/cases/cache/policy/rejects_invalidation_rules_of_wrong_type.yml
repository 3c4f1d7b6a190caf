says:
  cache_families:
    message: {invalidated_by: [user_updated]}
    unread_count: {invalidated_by: {user_updated: 'unread_count:{user_id}', user_deleted: [7], message_sent: null}}
errors:
  - [VAR_WRONG_TYPE, message, cache_families, invalidated_by]
  - [VAR_WRONG_TYPE, unread_count, cache_families, invalidated_by, user_updated]
  - [VAR_WRONG_TYPE, unread_count, cache_families, invalidated_by, user_deleted]
