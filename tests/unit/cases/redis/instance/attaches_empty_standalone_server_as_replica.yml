deployment:
  seen: {nodes: {10.0.0.2 6379: {role: primary, of: null, link: false, history: [other, none], keys: 0}}}
have: {replicaof: ''}
steps:
  - [REDIS_ATTACH_REPLICA, [10.0.0.1 6379, primary]]
  - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.1 6379]
