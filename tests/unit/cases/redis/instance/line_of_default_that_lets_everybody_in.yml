# CONFIG REWRITE has kept it; it counts for more than requirepass at the next start
have: {wrong_default: true}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
