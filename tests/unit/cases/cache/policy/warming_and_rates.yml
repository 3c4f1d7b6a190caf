accepts_rates_at_range_limits:
  says: {cache_warm_rate: 0, cache_warm_maxmemory_ratio: 1.0, cache_metrics_rate: 1, cache_metrics_interval: 0h 1min}

rejects_incomplete_warming_database:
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

rejects_invalid_metrics_rate_and_interval:
  says: {cache_metrics_rate: -4, cache_metrics_interval: now and then}
  errors:
    - [VAR_OUT_OF_RANGE, cache_metrics_rate, -4]
    - [CACHE_INTERVAL_INVALID, cache_metrics_interval, now and then]

rejects_invalid_sslmode_of_warming_database:
  says:
    cache_warm_database: {host: db1, name: chat, user: cache_reader, sslmode: verify}
    cache_warm_password: reads and nothing else
    cache_families: {user_profile: {warm: {sql: 'SELECT user_id, 1 AS value FROM users'}}}
  errors: [[VAR_INVALID_CHOICE, cache_warm_database, [disable, allow, prefer, require, verify-ca, verify-full], "'verify'"]]

rejects_invalid_warming_query_parameters:
  says:
    cache_warm_database: {host: db1, name: chat, user: cache_reader}
    cache_warm_password: reads and nothing else
    cache_families:
      user_profile: {warm: {sql: 'SELECT user_id, 1 AS value FROM users WHERE a > %(since)s AND b LIKE ''x%''', parameters: {sinse: 1}}}
      user_online: {warm: {sql: 'SELECT user_id, 1 AS value FROM users WHERE b LIKE ''x%''', every: 10min 30s}}
      unread_count: {warm: {sql: 'SELECT user_id, 1 AS value FROM users WHERE b LIKE %(a)s', parameters: {a: [1]}}}
  errors:
    - [CACHE_WARM_PARAMETER_MISSING, user_profile, cache_families, [since, sinse]]
    - [CACHE_WARM_PARAMETER_UNUSED, user_profile, cache_families, '%(sinse)s']
    - [CACHE_WARM_PERCENT_UNESCAPED, user_profile, cache_families, '%%']
    - [CACHE_WARM_PARAMETERS_INVALID, unread_count, cache_families]

rejects_invalid_warming_sources:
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

rejects_rates_out_of_range:
  says: {cache_warm_rate: -1, cache_warm_maxmemory_ratio: 0, cache_metrics_rate: 0, cache_metrics_interval: 0min}
  errors:
    - [VAR_OUT_OF_RANGE, cache_warm_maxmemory_ratio, 0]
    - [VAR_OUT_OF_RANGE, cache_warm_rate, -1]
    - [VAR_OUT_OF_RANGE, cache_metrics_rate, 0]
    - [CACHE_INTERVAL_INVALID, cache_metrics_interval, 0min]

rejects_warming_memory_ratio_above_one:
  says: {cache_warm_maxmemory_ratio: 1.01}
  errors: [[VAR_OUT_OF_RANGE, cache_warm_maxmemory_ratio, 1.01]]

reports_all_warming_errors_together:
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

warming_database_defaults_to_citus_cluster_in_inventory:
  cluster: {host: 192.0.2.7, port: '5432', name: chat, sslmode: verify-full, sslrootcert: /srv/pki/citus/ca.crt}
  says:
    cache_warm_database: {user: cache_reader}
    cache_warm_password: reads and nothing else
    cache_families: {user_profile: {warm: {sql: 'SELECT user_id, 1 AS value FROM users'}}}

warming_from_file_needs_no_database:
  says:
    cache_families: {user_profile: {warm: {file: /srv/users.jsonl, every: 15min, after: [restart, failover], existing: replace}}}
  families: {user_profile: {warm: {file: /srv/users.jsonl, every: 15min, after: [restart, failover], existing: replace}}}

rejects_interval_that_lets_keys_expire:
  says:
    cache_families:
      user_profile: {ttl: 100, jitter: 10, warm: {file: /srv/a.jsonl, every: 83s}}
      user_username: {ttl: 100, jitter: 10, warm: {file: /srv/a.jsonl, every: 1min 39s}}
      user_email: {ttl: 100, jitter: 50, warm: {file: /srv/a.jsonl, every: 98}}
      message: {ttl: CACHE_MESSAGE_TTL, warm: {file: /srv/a.jsonl, every: 0.25h}}
  errors:
    - [CACHE_WARM_INTERVAL_TOO_LONG, user_username, cache_families, [99, 100]]
    - [CACHE_WARM_INTERVAL_TOO_LONG, message, cache_families, [900, 300]]
