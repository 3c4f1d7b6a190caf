state: {on_disk: null}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
