state: {wanted: {maxclients: '65504'}}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_RESTART, redis-server.service, [maxclients, 10000, 65504]]
