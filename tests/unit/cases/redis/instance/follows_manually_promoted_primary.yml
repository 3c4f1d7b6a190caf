# a is down and c was promoted manually, so b follows c.
deployment:
  seen:
    nodes:
      10.0.0.1 6379: {answers: false}
      10.0.0.2 6379: {link: false}
      10.0.0.3 6379: {role: primary, of: null, history: [two, one], shared: 101, replicas: []}
steps:
  - [REDIS_ATTACH_REPLICA, [10.0.0.3 6379, 10.0.0.1 6379]]
  - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.3 6379]
