# The Sentinels report c as the primary.
deployment:
  is: {mode: sentinel}
  seen:
    nodes:
      10.0.0.1 6379: {role: replica, of: 10.0.0.3 6379, replicas: []}
      10.0.0.3 6379: {role: primary, of: null, replicas: [10.0.0.1 6379]}
    sentinels:
      10.0.0.1 26379: {answers: true, primary: 10.0.0.3 6379, replicas: [], flags: [master]}
steps:
  - [REDIS_ATTACH_REPLICA, [10.0.0.3 6379, 10.0.0.1 6379]]
  - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.3 6379]
