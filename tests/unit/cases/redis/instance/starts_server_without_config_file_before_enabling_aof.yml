# The packaged defaults do not write an AOF.
have: {wanted: {appendonly: 'yes'}, on_disk: null, running: null, running_version: null, stored: true}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf, 'no']
  - [UNIT_START, redis-server.service]
  - [REDIS_SWITCH_AOF, 'yes']
  - [FILE_WRITE, /etc/redis/redis.conf]
