says: {cache_families: {message: {jitter: -1}, unread_count: {jitter: true}, user_online: {jitter: 51}}}
errors:
  - [VAR_OUT_OF_RANGE, message, cache_families, [0, 50], -1]
  - [VAR_OUT_OF_RANGE, unread_count, cache_families, [0, 50], 'True']
  - [VAR_OUT_OF_RANGE, user_online, cache_families, [0, 50], 51]
