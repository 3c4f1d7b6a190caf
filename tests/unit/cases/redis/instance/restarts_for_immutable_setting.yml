state: {wanted: {databases: '32'}}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_RESTART, redis-server.service, [databases, 16, 32]]
