# a is dead, c was made primary by hand: b follows it
deployment:
  seen:
    nodes:
      10.0.0.1 6379: {answers: false}
      10.0.0.2 6379: {link: false}
      10.0.0.3 6379: {role: primary, of: null, history: [two, one], shared: 101, replicas: []}
steps:
  - [REDIS_ATTACH_REPLICA, [10.0.0.3 6379, 10.0.0.1 6379]]
  - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.3 6379]
