# It crashed and restarted from its last snapshot after a replica was promoted.
deployment:
  is: {mode: sentinel}
  view:
    nodes: {10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: other, previous_id: none, keys: 12}}
    sentinels:
      10.0.0.1 26379: {is_reachable: true, primary: 10.0.0.1 6379, replicas: [10.0.0.2 6379, 10.0.0.3 6379], flags: [master]}
state: {replicaof: ''}
steps:
  - [REDIS_ATTACH_REPLICA, [10.0.0.1 6379, primary]]
  - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.1 6379]
