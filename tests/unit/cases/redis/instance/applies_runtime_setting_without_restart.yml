state: {wanted: {maxmemory: '536870912'}}
steps:
  - [REDIS_SET_CONFIG, [maxmemory, 268435456, 536870912]]
  - [FILE_WRITE, /etc/redis/redis.conf]
