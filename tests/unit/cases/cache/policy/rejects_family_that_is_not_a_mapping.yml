says: {cache_families: {message: messages, News: {key: 'news:{id}', ttl: 60}}}
errors:
  - [VAR_WRONG_TYPE, message, cache_families, [description, key, type, ttl, jitter, invalidated_by, warm]]
  - [CACHE_FAMILY_NAME_INVALID, News, cache_families]
