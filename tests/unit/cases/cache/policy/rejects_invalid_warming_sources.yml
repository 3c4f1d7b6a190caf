says:
  cache_warm_database: {host: db1, name: chat, user: cache_reader}
  cache_warm_password: reads and nothing else
  cache_families:
    user_profile: {warm: {sql: ' '}}
    message: {warm: {sql: 7}}
    unread_count: {warm: {sql: 'SELECT user_id, 1 AS value FROM a', parameters: [1]}}
    user_online: {warm: {file: 7}}
    user_email: {warm: {}}
    user_username: {warm: {sql: 'SELECT username, 1 AS value FROM a', parameters: {}, after: [], every: 15min, existing: replace}}
errors:
  - [CACHE_WARM_SQL_INVALID, user_profile, cache_families]
  - [CACHE_WARM_SOURCE_INVALID, user_email, cache_families]
  - [CACHE_WARM_SQL_INVALID, message, cache_families]
  - [CACHE_WARM_PARAMETERS_INVALID, unread_count, cache_families]
  - [VAR_PATH_NOT_ABSOLUTE, user_online, cache_families, 7]
