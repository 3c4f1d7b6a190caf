# Without Sentinel, the operator must decide which writes to keep.
deployment:
  view:
    nodes:
      10.0.0.1 6379: {replication_id: two, previous_id: one, fork_offset: 90}
      10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: one, previous_id: none, keys: 7, offset: 95}
state: {replicaof: ''}
refused: [REDIS_REPLICA_HAS_KEYS, 7]
