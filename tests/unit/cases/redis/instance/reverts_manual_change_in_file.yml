state: {on_disk: {maxmemory: '1'}}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
