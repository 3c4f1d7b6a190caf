says: {cache_families: {message: {key: ''}, pages: {ttl: 60}, news: {key: 7, ttl: 60}}}
errors:
  - [CACHE_PATTERN_MISSING, message, cache_families]
  - [CACHE_PATTERN_MISSING, pages, cache_families]
  - [CACHE_PATTERN_MISSING, news, cache_families]
