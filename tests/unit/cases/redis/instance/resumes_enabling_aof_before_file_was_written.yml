state: {wanted: {appendonly: 'yes'}, running: {appendonly: 'yes'}}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
