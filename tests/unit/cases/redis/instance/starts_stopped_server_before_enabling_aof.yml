state: {wanted: {appendonly: 'yes'}, running: null, running_version: null, has_data_files: true}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf, 'no']
  - [UNIT_START, redis-server.service]
  - [REDIS_SWITCH_AOF, 'yes']
  - [FILE_WRITE, /etc/redis/redis.conf]
