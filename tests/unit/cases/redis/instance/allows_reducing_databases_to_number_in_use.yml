state: {wanted: {databases: '10'}, keys: 1, databases: [0, 9]}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_RESTART, redis-server.service, [databases, 16, 10]]
