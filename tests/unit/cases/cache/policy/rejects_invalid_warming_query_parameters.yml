says:
  cache_warm_database: {host: db1, name: chat, user: cache_reader}
  cache_warm_password: reads and nothing else
  cache_families:
    user_profile: {warm: {sql: 'SELECT user_id, 1 AS value FROM users WHERE a > %(since)s AND b LIKE ''x%''', parameters: {sinse: 1}}}
    user_online: {warm: {sql: 'SELECT user_id, 1 AS value FROM users WHERE b LIKE ''x%''', every: 1h 30min}}
    unread_count: {warm: {sql: 'SELECT user_id, 1 AS value FROM users WHERE b LIKE %(a)s', parameters: {a: [1]}}}
errors:
  - [CACHE_WARM_PARAMETER_MISSING, user_profile, cache_families, [since, sinse]]
  - [CACHE_WARM_PARAMETER_UNUSED, user_profile, cache_families, '%(sinse)s']
  - [CACHE_WARM_PERCENT_UNESCAPED, user_profile, cache_families, '%%']
  - [CACHE_WARM_PARAMETERS_INVALID, unread_count, cache_families]
