# Redis reserves 32 of the 65535 file descriptors.
state: {wanted: {maxclients: '65503'}}
steps:
  - [REDIS_SET_CONFIG, [maxclients, 10000, 65503]]
  - [FILE_WRITE, /etc/redis/redis.conf]
