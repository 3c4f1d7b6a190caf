# a renamed command is seen by the names that the server knows
have: {wanted: {rename-command: get set}}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_RESTART, redis-server.service, rename-command]
