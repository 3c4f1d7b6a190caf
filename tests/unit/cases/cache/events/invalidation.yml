does_not_flush_when_the_flag_is_false:
  says: {cache_flush: 'false', cistern_confirm: cache}
  errors: [[CACHE_TARGET_MISSING]]

expands_event_to_key_patterns:
  says: {cache_event: message_sent, user1: 7, user2: "42"}
  targets:
    - conversation conversation:{user1}:{user2}:* user1=7 user2=42
    - conversation conversation:{user2}:{user1}:* user1=7 user2=42
    - user_messages user_messages:{user1}:* user1=7 user2=42
    - user_messages user_messages:{user2}:* user1=7 user2=42
    - conversation_partners conversation_partners:{user1} user1=7 user2=42
    - conversation_partners conversation_partners:{user2} user1=7 user2=42
    - unread_count unread_count:{user2} user1=7 user2=42

flushes_named_deployment:
  says: {cache_flush: 'true', cistern_target: cache, cistern_confirm: 'feeds,cache'}
  deployments: [cache, feeds]
  flush: true

invalidates_whole_family:
  says: {cache_family: message}
  targets: ['message message:{message_id}']

rejects_colon_in_event_argument:
  says: {cache_event: message_sent, user1: '7:8', user2: 1}
  errors: [[CACHE_EVENT_ARGUMENT_INVALID, user1, '7:8']]

rejects_event_combined_with_flush:
  says: {cache_event: message_sent, cache_flush: true, cistern_confirm: cache}
  errors: [[CACHE_TARGET_AMBIGUOUS, cache_event, cache_flush]]

rejects_event_with_all_arguments_empty:
  says: {cache_event: user_updated, user_id: '', username: '', email: ''}
  errors: [[CACHE_EVENT_NO_TARGETS, user_updated]]

rejects_flush_naming_another_deployment:
  says: {cache_flush: true, cistern_target: feeds, cistern_confirm: cache}
  deployments: [cache, feeds]
  errors: [[CACHE_FLUSH_UNCONFIRMED, cistern_confirm=feeds]]

rejects_flush_without_deployment_name:
  says: {cache_flush: 'true'}
  errors: [[CACHE_FLUSH_UNCONFIRMED, cistern_confirm=cache]]

rejects_inventory_without_key_families:
  says: {cache_family: message}
  deployments: []
  errors: [[CACHE_NO_FAMILIES, cistern_target]]

rejects_missing_event_argument:
  says: {cache_event: message_sent, user1: 7}
  errors: [[CACHE_EVENT_ARGUMENT_MISSING, [user2, message_sent, 'user1, user2'], "user2=''"]]

rejects_request_without_target:
  says: {}
  errors: [[CACHE_TARGET_MISSING, cache_event=, cache_family=, cache_flush=true]]

rejects_unknown_deployment:
  says: {cache_family: message, cistern_target: feed}
  deployments: [cache, feeds]
  errors: [[CACHE_DEPLOYMENT_UNKNOWN, cistern_target, [feed, feeds, 'cache, feeds']]]

rejects_unknown_event:
  says: {cache_event: mesage_sent}
  errors: [[CACHE_EVENT_UNKNOWN, [mesage_sent, message_sent, user_updated, messages_read]]]

rejects_unknown_family:
  says: {cache_family: mesage}
  errors: [[CACHE_FAMILY_UNKNOWN, [mesage, message, user_profile, user_online]]]

requires_deployment_name_when_several_exist:
  deployments: [cache, feeds]
  says: {cache_family: message}
  errors: [[CACHE_DEPLOYMENT_REQUIRED, cistern_target, 'cache, feeds']]

skips_families_with_empty_arguments:
  says: {cache_event: user_updated, user_id: 7, username: '', email: ''}
  targets:
    - user_data user:{user_id}:* user_id=7
    - user_profile user_profile:{user_id} user_id=7
    - conversation conversation:{user_id}:* user_id=7
    - conversation conversation:*:{user_id}:messages:* user_id=7
    - user_messages user_messages:{user_id}:* user_id=7
    - conversation_partners conversation_partners:{user_id} user_id=7
    - unread_count unread_count:{user_id} user_id=7

skips_patterns_with_empty_arguments:
  says: {cache_event: message_deleted, message_id: 5, user1: '', user2: ''}
  targets: ['message message:{message_id} message_id=5']
