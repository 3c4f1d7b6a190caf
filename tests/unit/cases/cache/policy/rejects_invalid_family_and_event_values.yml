says: {cache_families: {message: {type: text, jitter: 80}, news: {key: 'news:{id}'}}, cache_events: {gone: user_id, left: []}}
errors:
  - [CACHE_EVENT_INVALID, gone, cache_events]
  - [CACHE_EVENT_INVALID, left, cache_events]
  - [VAR_INVALID_CHOICE, message, cache_families, [string, hash, list, set, zset, stream, any], text]
  - [VAR_OUT_OF_RANGE, message, cache_families, [0, 50], 80]
  - [CACHE_TTL_MISSING, news, cache_families, CACHE_DEFAULT_TTL, CACHE_USER_TTL, CACHE_MESSAGE_TTL, CACHE_CONVERSATION_TTL]
