state: {wanted: {appendonly: 'no'}, on_disk: {appendonly: 'yes'}, running: {appendonly: 'yes'}}
steps:
  - [REDIS_SWITCH_AOF, 'no']
  - [FILE_WRITE, /etc/redis/redis.conf]
