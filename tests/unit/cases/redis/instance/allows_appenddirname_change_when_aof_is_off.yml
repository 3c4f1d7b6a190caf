state: {wanted: {appenddirname: other}, keys: 5, databases: [0]}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_RESTART, redis-server.service, [appenddirname, appendonlydir, other]]
