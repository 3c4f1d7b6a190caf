says: {cache_ttls: {CACHE_USER_TTL: 0, CACHE_NEWS_TTL: soon}, cache_families: {message: {ttl: 0}}}
errors:
  - [VAR_OUT_OF_RANGE, CACHE_USER_TTL, cache_ttls, 0]
  - [VAR_WRONG_TYPE, CACHE_NEWS_TTL, cache_ttls, soon]
  - [VAR_OUT_OF_RANGE, message, cache_families, ttl, 0]
