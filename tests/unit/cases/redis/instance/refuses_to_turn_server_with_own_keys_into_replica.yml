deployment:
  seen: {nodes: {10.0.0.2 6379: {role: primary, of: null, link: false, history: [other, none], keys: 12}}}
have: {replicaof: ''}
refused: [REDIS_REPLICA_HAS_KEYS, 12, cache, a]
