state: {wanted: {appendonly: 'yes'}, running: null, running_version: null}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_START, redis-server.service]
