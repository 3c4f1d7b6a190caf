# CONFIG REWRITE wrote the line, which would override requirepass at the next start.
state: {has_conflicting_users: true}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
