accepts_jitter_at_range_limits:
  says: {cache_families: {message: {jitter: 0}, user_online: {jitter: 50}}}
  families: {message: {jitter: 0}, user_online: {jitter: 50}}

accepts_ttl_of_one_second:
  says: {cache_ttls: {CACHE_USER_TTL: 1}}
  families: {user_profile: {ttl: 1}}

accepts_own_event:
  says:
    cache_events: {room_closed: [room_id]}
    cache_families: {room: {key: 'room:{room_id}:{part}', ttl: 60, invalidated_by: {room_closed: ['room:{room_id}:*']}}}
  families:
    room: {key: 'room:{room_id}:{part}', invalidated_by: {room_closed: ['room:{room_id}:*']}}

fills_in_defaults_of_minimal_family:
  says: {cache_families: {pages: {key: 'pages:{id}', ttl: 60}}}
  families: {pages: {key: 'pages:{id}', ttl: 60, description: '', type: any, jitter: 0, invalidated_by: {}, warm: null}}

rejects_empty_entries:
  says: {cache_ttls: {CACHE_NEWS_TTL: null}, cache_events: {gone: null}, cache_families: {news: null}}
  errors:
    - [VAR_WRONG_TYPE, CACHE_NEWS_TTL, cache_ttls]
    - [CACHE_EVENT_INVALID, gone, cache_events]
    - [VAR_WRONG_TYPE, news, cache_families]

rejects_family_that_is_not_a_mapping:
  says: {cache_families: {message: messages, News: {key: 'news:{id}', ttl: 60}}}
  errors:
    - [VAR_WRONG_TYPE, message, cache_families, [description, key, type, ttl, jitter, invalidated_by, warm]]
    - [CACHE_FAMILY_NAME_INVALID, News, cache_families]

rejects_invalid_event_arguments:
  # Arguments must be a list of valid names. A string must not be read as a list of letters.
  says: {cache_events: {letters: ab, mixed: [user_id, User-Id]}}
  errors:
    - [CACHE_EVENT_INVALID, letters, cache_events]
    - [CACHE_EVENT_INVALID, mixed, cache_events]

rejects_invalid_family_and_event_values:
  says: {cache_families: {message: {type: text, jitter: 80}, news: {key: 'news:{id}'}}, cache_events: {gone: user_id, left: []}}
  errors:
    - [CACHE_EVENT_INVALID, gone, cache_events]
    - [CACHE_EVENT_INVALID, left, cache_events]
    - [VAR_INVALID_CHOICE, message, cache_families, [string, hash, list, set, zset, stream, any], text]
    - [VAR_OUT_OF_RANGE, message, cache_families, [0, 50], 80]
    - [CACHE_TTL_MISSING, news, cache_families, CACHE_DEFAULT_TTL, CACHE_USER_TTL, CACHE_MESSAGE_TTL, CACHE_CONVERSATION_TTL]

rejects_invalid_family_names_and_patterns:
  says:
    cache_families:
      Upper: {key: 'u:{id}', ttl: 5}
      blank: {key: 'a b', ttl: 5}
      none: {ttl: 5}
      star: {key: 'star:*', ttl: 5}
      twice: {key: 't:{id}:{id}', ttl: 5}
      open: {key: 'o:{', ttl: 5}
      text: user:{id}
  errors:
    - [CACHE_FAMILY_NAME_INVALID, Upper, cache_families]
    - [CACHE_PATTERN_HAS_WHITESPACE, blank, cache_families]
    - [CACHE_PATTERN_MISSING, none, cache_families]
    - [CACHE_PATTERN_HAS_WILDCARD, star, cache_families]
    - [CACHE_PATTERN_DUPLICATE_PLACEHOLDER, twice, cache_families]
    - [CACHE_PATTERN_INVALID_PLACEHOLDER, open, cache_families, "'{'"]
    - [VAR_WRONG_TYPE, text, cache_families, [description, key, type, ttl, jitter, invalidated_by, warm]]

rejects_invalidation_rule_that_never_matches:
  says: {cache_families: {unread_count: {invalidated_by: {message_sent: ['unread:{user2}']}}}}
  errors: [[CACHE_RULE_NEVER_MATCHES, unread_count, cache_families, message_sent, ['unread:{user2}', 'unread_count:{user_id}']]]

rejects_invalidation_rules_of_wrong_type:
  says:
    cache_families:
      message: {invalidated_by: [user_updated]}
      unread_count: {invalidated_by: {user_updated: 'unread_count:{user_id}', user_deleted: [7]}}
  errors:
    - [VAR_WRONG_TYPE, message, cache_families, invalidated_by]
    - [VAR_WRONG_TYPE, unread_count, cache_families, invalidated_by, user_updated]
    - [VAR_WRONG_TYPE, unread_count, cache_families, invalidated_by, user_deleted]

rejects_jitter_out_of_range:
  says: {cache_families: {message: {jitter: -1}, unread_count: {jitter: true}, user_online: {jitter: 51}}}
  errors:
    - [VAR_OUT_OF_RANGE, message, cache_families, [0, 50], -1]
    - [VAR_OUT_OF_RANGE, unread_count, cache_families, [0, 50], 'True']
    - [VAR_OUT_OF_RANGE, user_online, cache_families, [0, 50], 51]

rejects_missing_key_pattern:
  says: {cache_families: {message: {key: ''}, pages: {ttl: 60}, news: {key: 7, ttl: 60}}}
  errors:
    - [CACHE_PATTERN_MISSING, message, cache_families]
    - [CACHE_PATTERN_MISSING, pages, cache_families]
    - [CACHE_PATTERN_MISSING, news, cache_families]

rejects_misspelled_or_boolean_ttl:
  says: {cache_families: {message: {ttl: CACHE_MESAGE_TTL}, news: {key: 'news:{id}', ttl: true}, pages: {key: 'pages:{id}', ttl: 1}}}
  errors:
    - [CACHE_TTL_UNKNOWN, message, cache_families, [CACHE_MESAGE_TTL, CACHE_MESSAGE_TTL]]
    - [VAR_WRONG_TYPE, news, cache_families, ttl, 'True']

rejects_overlapping_key_patterns:
  says: {cache_families: {who_is_online: {key: 'user_online:{who}', ttl: 30}}}
  origins: {cache_families who_is_online: 'group_vars/cache/cache.yml:3'}
  errors:
    - [CACHE_PATTERNS_OVERLAP, who_is_online, cache_families, 'group_vars/cache/cache.yml:3', ['user_online:{who}', 'user_online:{user_id}', 'user_online:x']]

rejects_ttls_differing_between_hosts:
  hosts: {a: {cache_ttls: {CACHE_USER_TTL: 60}}, b: {}}
  errors: [[VAR_DIFFERS_BETWEEN_HOSTS, cache_ttls, cache]]

rejects_unknown_placeholder_in_invalidation_rule:
  says:
    cache_families:
      message: {invalidated_by: {message_sent: ['message:{message_id}'], message_updated: ['message:{mesage_id}']}}
  errors:
    - [CACHE_RULE_UNKNOWN_PLACEHOLDER, message, cache_families, message_sent, ['message:{message_id}', '{message_id}', 'user1, user2']]
    - [CACHE_RULE_UNKNOWN_PLACEHOLDER, message, cache_families, message_updated, ['{mesage_id}', message_id, 'message_id, user1, user2']]

rejects_zero_or_non_numeric_ttl:
  says: {cache_ttls: {CACHE_USER_TTL: 0, CACHE_NEWS_TTL: soon}, cache_families: {message: {ttl: 0}}}
  errors:
    - [VAR_OUT_OF_RANGE, CACHE_USER_TTL, cache_ttls, 0]
    - [VAR_WRONG_TYPE, CACHE_NEWS_TTL, cache_ttls, soon]
    - [VAR_OUT_OF_RANGE, message, cache_families, ttl, 0]

reports_only_the_event_if_a_rule_uses_an_invalid_event:
  says:
    cache_events: {room_closed: 1, room_opened: [{name: id}]}
    cache_families:
      room: {key: 'room:{id}', ttl: 60, invalidated_by: {room_closed: ['room:{id}'], room_opened: ['room:{id}']}}
  errors:
    - [CACHE_EVENT_INVALID, room_closed, cache_events]
    - [CACHE_EVENT_INVALID, room_opened, cache_events]

resolves_named_ttl:
  says: {cache_ttls: {CACHE_USER_TTL: 900, CACHE_NEWS_TTL: 60}, cache_families: {news: {key: 'news:{id}', ttl: CACHE_NEWS_TTL}}}
  families:
    user_email: {ttl: 900, type: string, jitter: 10}
    news: {ttl: 60, type: any, jitter: 0, invalidated_by: {}, warm: null}

suggests_corrections_for_misspelled_names:
  says:
    cache_familes: {}
    cache_families: {message: {tttl: 5, invalidated_by: {mesage_sent: []}}, news: {key: 'news:{id}', ttl: CACHE_USR_TTL}}
  errors:
    - [VAR_UNKNOWN, [cache_familes, cache_families]]
    - [VAR_UNKNOWN_KEY, message, cache_families, [tttl, ttl]]
    - [CACHE_EVENT_UNKNOWN, message, cache_families, [mesage_sent, message_sent]]
    - [CACHE_TTL_UNKNOWN, news, cache_families, [CACHE_USR_TTL, CACHE_USER_TTL]]

validates_numbers_given_as_strings:
  says: {cache_warm_rate: "-4", cache_metrics_rate: "0", cache_warm_maxmemory_ratio: "0.8"}
  errors:
    - [VAR_WRONG_TYPE, cache_warm_maxmemory_ratio, "'0.8'"]
    - [VAR_OUT_OF_RANGE, cache_warm_rate, -4]
    - [VAR_OUT_OF_RANGE, cache_metrics_rate, 0]
