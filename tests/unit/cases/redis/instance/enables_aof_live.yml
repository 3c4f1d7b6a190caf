state: {wanted: {appendonly: 'yes'}, keys: 5}
steps:
  - [REDIS_SWITCH_AOF, 'yes']
  - [FILE_WRITE, /etc/redis/redis.conf]
