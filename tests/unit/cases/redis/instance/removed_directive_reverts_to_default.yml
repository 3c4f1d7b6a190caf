# A temporary server started with the new file reports the default value.
state: {wanted: {replica-priority: '100'}, on_disk: {replica-priority: '50'}, running: {replica-priority: '50', slave-priority: '50'}}
steps:
  - [REDIS_SET_CONFIG, [replica-priority, 50, 100]]
  - [FILE_WRITE, /etc/redis/redis.conf]
