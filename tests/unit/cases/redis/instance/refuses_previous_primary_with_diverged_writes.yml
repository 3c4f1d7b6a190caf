# Without Sentinel, the operator must decide which writes to keep.
deployment:
  seen:
    nodes:
      10.0.0.1 6379: {history: [two, one], shared: 90}
      10.0.0.2 6379: {role: primary, of: null, link: false, history: [one, none], keys: 7, offset: 95}
have: {replicaof: ''}
refused: [REDIS_REPLICA_HAS_KEYS, 7]
