# A lower offset means nothing when the replication IDs differ.
deployment:
  seen:
    nodes:
      10.0.0.1 6379: {history: [two, one], shared: 96}
      10.0.0.2 6379: {role: primary, of: null, link: false, history: [other, one], keys: 12, offset: 5}
have: {replicaof: ''}
refused: [REDIS_REPLICA_HAS_KEYS, 12, cache, a]
