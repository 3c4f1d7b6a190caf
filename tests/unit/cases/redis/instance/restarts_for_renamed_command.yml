# A renamed command is detected from the command names of the running server.
state: {wanted: {rename-command: get set}}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_RESTART, redis-server.service, rename-command]
