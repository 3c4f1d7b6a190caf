says:
  cache_familes: {}
  cache_families: {message: {tttl: 5, invalidated_by: {mesage_sent: []}}, news: {key: 'news:{id}', ttl: CACHE_USR_TTL}}
errors:
  - [VAR_UNKNOWN, [cache_familes, cache_families]]
  - [VAR_UNKNOWN_KEY, message, cache_families, [tttl, ttl]]
  - [CACHE_EVENT_UNKNOWN, message, cache_families, [mesage_sent, message_sent]]
  - [CACHE_TTL_UNKNOWN, news, cache_families, [CACHE_USR_TTL, CACHE_USER_TTL]]
