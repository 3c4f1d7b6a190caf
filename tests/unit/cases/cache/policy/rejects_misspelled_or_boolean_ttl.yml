says: {cache_families: {message: {ttl: CACHE_MESAGE_TTL}, news: {key: 'news:{id}', ttl: true}, pages: {key: 'pages:{id}', ttl: 1}}}
errors:
  - [CACHE_TTL_UNKNOWN, message, cache_families, [CACHE_MESAGE_TTL, CACHE_MESSAGE_TTL]]
  - [VAR_WRONG_TYPE, news, cache_families, ttl, 'True']
