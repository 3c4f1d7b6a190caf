have: {passwords_on_disk: [0ld]}
steps:
  - [SENTINEL_FLUSH_CONFIG, /etc/redis/sentinel.conf]
