state: {wanted: {requirepass: new-secret}}
steps:
  - [REDIS_SET_CONFIG, [requirepass, (hidden), (hidden)]]
  - [FILE_WRITE, /etc/redis/redis.conf]
