says:
  cache_warm_database: {host: db1, sslmode: verify-full, usr: x}
  cache_warm_maxmemory_ratio: 90
  cache_warm_rate: -1
  cache_families: {user_profile: {warm: {sql: 'SELECT user_id, 1 AS value FROM users'}}}
errors:
  - [VAR_UNKNOWN_KEY, cache_warm_database, [usr, user]]
  - [VAR_OUT_OF_RANGE, cache_warm_maxmemory_ratio, 90]
  - [VAR_OUT_OF_RANGE, cache_warm_rate, -1]
  - [VAR_MISSING_KEY, cache_warm_database, name, user_profile]
  - [VAR_MISSING_KEY, cache_warm_database, user, user_profile]
  - [CACHE_WARM_CA_REQUIRED, cache_warm_database, verify-full]
  - [VAR_MISSING, cache_warm_password]
