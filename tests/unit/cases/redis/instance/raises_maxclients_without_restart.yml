state: {wanted: {maxclients: '20000'}}
steps:
  - [REDIS_SET_CONFIG, [maxclients, 10000, 20000]]
  - [FILE_WRITE, /etc/redis/redis.conf]
