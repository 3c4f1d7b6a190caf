have: {users: {user cistern-exporter: '#1 +ping on'}, users_running: {user cistern-exporter: '#1 +ping on'}, users_on_disk: false}
steps:
  - [SENTINEL_FLUSH_CONFIG, /etc/redis/sentinel.conf]
