# 32 of 65535 are the server's own
have: {wanted: {maxclients: '65503'}}
steps:
  - [REDIS_SET_CONFIG, [maxclients, 10000, 65503]]
  - [FILE_WRITE, /etc/redis/redis.conf]
