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
