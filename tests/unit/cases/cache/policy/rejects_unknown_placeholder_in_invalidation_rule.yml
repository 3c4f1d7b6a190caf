says:
  cache_families:
    message: {invalidated_by: {message_sent: ['message:{message_id}'], message_updated: ['message:{mesage_id}']}}
errors:
  - [CACHE_RULE_UNKNOWN_PLACEHOLDER, message, cache_families, message_sent, ['message:{message_id}', '{message_id}', 'user1, user2']]
  - [CACHE_RULE_UNKNOWN_PLACEHOLDER, message, cache_families, message_updated, ['{mesage_id}', message_id, 'message_id, user1, user2']]
