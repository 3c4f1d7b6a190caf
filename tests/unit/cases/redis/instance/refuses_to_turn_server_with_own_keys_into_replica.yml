deployment:
  view: {nodes: {10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: other, previous_id: none, keys: 12}}}
state: {replicaof: ''}
refused: [REDIS_REPLICA_HAS_KEYS, 12, cache, a]
