state: {wanted: {databases: '32', save: ''}, on_disk: {save: ''}, running: {save: ''}, keys: 5, databases: [0]}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
  - [UNIT_RESTART, redis-server.service, [databases, 16, 32]]
snapshot: true
