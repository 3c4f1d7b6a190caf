have: {wanted: {appendonly: 'yes'}, running: null, running_version: null, stored: true}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf, 'no']
  - [UNIT_START, redis-server.service]
  - [REDIS_SWITCH_AOF, 'yes']
  - [FILE_WRITE, /etc/redis/redis.conf]
