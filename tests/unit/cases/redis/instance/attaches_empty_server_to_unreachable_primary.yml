deployment:
  seen:
    nodes:
      10.0.0.1 6379: {answers: false, why: no route}
      10.0.0.2 6379: {role: primary, of: null, link: false, history: [other, none], keys: 0}
      10.0.0.3 6379: {link: false}
have: {replicaof: ''}
steps:
  - [REDIS_ATTACH_REPLICA, [10.0.0.1 6379, primary]]
  - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.1 6379]
