# a is down and c was promoted manually, so b follows c.
deployment:
  view:
    nodes:
      10.0.0.1 6379: {is_reachable: false}
      10.0.0.2 6379: {is_link_up: false}
      10.0.0.3 6379: {role: primary, upstream: null, replication_id: two, previous_id: one, fork_offset: 101, replicas: []}
steps:
  - [REDIS_ATTACH_REPLICA, [10.0.0.3 6379, 10.0.0.1 6379]]
  - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.3 6379]
