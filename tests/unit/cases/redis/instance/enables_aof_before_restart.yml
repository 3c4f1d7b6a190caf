# The AOF must be complete before the restart loads it.
state: {wanted: {appendonly: 'yes', databases: '32'}, keys: 5, databases: [0]}
steps:
  - [REDIS_SWITCH_AOF, 'yes']
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_RESTART, redis-server.service, [databases, 16, 32]]
