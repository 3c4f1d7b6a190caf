# CONFIG REWRITE failed at the promotion. A restart would make it a replica of a dead host.
deployment:
  is: {mode: sentinel}
  view:
    nodes:
      10.0.0.1 6379: {is_reachable: false}
      10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replicas: [10.0.0.3 6379]}
      10.0.0.3 6379: {upstream: 10.0.0.2 6379}
    sentinels: {10.0.0.2 26379: {is_reachable: true, primary: 10.0.0.2 6379, replicas: [], flags: [master]}}
steps:
  - [FILE_WRITE, /etc/redis/redis.conf]
