# CONFIG REWRITE wrote the line, which would override requirepass at the next start.
have: {wrong_default: true}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
