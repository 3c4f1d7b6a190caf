state: {wanted_users: {user cistern-exporter: '#1 +ping on'}, running_users: {user cistern-exporter: '#1 +ping on'}, are_users_saved: false}
steps:
  - [SENTINEL_FLUSH_CONFIG, /etc/redis/sentinel.conf]
