cluster: {host: 192.0.2.7, port: '5432', name: chat, sslmode: verify-full, sslrootcert: /srv/pki/citus/ca.crt}
says:
  cache_warm_database: {user: cache_reader}
  cache_warm_password: reads and nothing else
  cache_families: {user_profile: {warm: {sql: 'SELECT user_id, 1 AS value FROM users'}}}
