# A lower offset means nothing when the replication IDs differ.
deployment:
  view:
    nodes:
      10.0.0.1 6379: {replication_id: two, previous_id: one, fork_offset: 96}
      10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: other, previous_id: one, keys: 12, offset: 5}
state: {replicaof: ''}
refused: [REDIS_REPLICA_HAS_KEYS, 12, cache, a]
