deployment:
  view: {nodes: {10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: other, previous_id: none, keys: 0}}}
state: {replicaof: ''}
steps:
  - [REDIS_ATTACH_REPLICA, [10.0.0.1 6379, primary]]
  - [FILE_WRITE, /etc/redis/redis.conf, 10.0.0.1 6379]
