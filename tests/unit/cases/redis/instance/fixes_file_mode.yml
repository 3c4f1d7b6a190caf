state: {files: {/etc/redis/redis.conf: {mode: '0644'}}}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
