says:
  cache_warm_database: {host: db1, name: chat, user: cache_reader, sslmode: verify}
  cache_warm_password: reads and nothing else
  cache_families: {user_profile: {warm: {sql: 'SELECT user_id, 1 AS value FROM users'}}}
errors: [[VAR_INVALID_CHOICE, cache_warm_database, [disable, allow, prefer, require, verify-ca, verify-full], "'verify'"]]
