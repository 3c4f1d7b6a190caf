says:
  cache_warm_database: {host: db1, name: chat, user: cache_reader}
  cache_warm_password: reads and nothing else
  cache_families:
    user_profile: {warm: {sql: SELECT id AS user_id FROM users, evry: 5min, after: [reboot]}}
    message: {warm: {sql: 'SELECT message_id, value FROM messages', file: messages.jsonl}}
    online_users: {warm: {file: /srv/online.jsonl, parameters: {a: 1}}}
    user_online: {warm: []}
    unread_count: {warm: {sql: SELECT user_id AS value_user_id FROM users, every: now and then, existing: kept, after: restart}}
errors:
  - [VAR_UNKNOWN_KEY, user_profile, cache_families, [evry, every]]
  - [VAR_INVALID_CHOICE, user_profile, cache_families, reboot, restart, failover]
  - [CACHE_WARM_COLUMN_MISSING, user_profile, cache_families, value]
  - [CACHE_WARM_SOURCE_INVALID, message, cache_families]
  - [VAR_PATH_NOT_ABSOLUTE, message, cache_families, messages.jsonl]
  - [CACHE_WARM_TRIGGERS_NOT_LIST, unread_count, cache_families]
  - [CACHE_INTERVAL_INVALID, unread_count, cache_families, now and then]
  - [VAR_INVALID_CHOICE, unread_count, cache_families, kept]
  - [CACHE_WARM_COLUMN_MISSING, unread_count, cache_families, value]
  - [CACHE_WARM_TYPE_UNSUPPORTED, online_users, cache_families, [string, hash, list, set, zset]]
  - [CACHE_WARM_PARAMETERS_WITHOUT_SQL, online_users, cache_families]
  - [VAR_WRONG_TYPE, user_online, cache_families, [sql, parameters, file, every, after, existing]]
