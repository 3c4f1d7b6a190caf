# The Sentinels report c as the primary.
deployment:
  is: {mode: sentinel}
  view:
    nodes:
      10.0.0.1 6379: {role: replica, upstream: 10.0.0.3 6379, replicas: []}
      10.0.0.3 6379: {role: primary, upstream: null, replicas: [10.0.0.1 6379]}
    sentinels:
      10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.3 6379, replicas: [], flags: [master]}
steps:
  - [REDIS_ATTACH_REPLICA, [10.0.0.3 6379, 10.0.0.1 6379]]
  - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.3 6379]
