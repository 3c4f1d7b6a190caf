spec: {phase: change}
state: {wanted: {databases: '32', maxmemory: '1'}}
steps:
  - [REDIS_SET_CONFIG, [maxmemory, 268435456, 1]]
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [REDIS_RESTART_PENDING, redis-server.service, [databases, 16, 32]]
