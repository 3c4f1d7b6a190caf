hosts: {a: {facts: {wrong: ['[FILE_DIRECTORY_INACCESSIBLE] unixsocket in redis_config: /root/s is closed to it']}}}
errors:
  - [FILE_DIRECTORY_INACCESSIBLE, unixsocket, redis_config, /root/s, '[a]']
