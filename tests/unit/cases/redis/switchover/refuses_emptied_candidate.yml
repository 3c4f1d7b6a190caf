# Without a target, Sentinel may choose either replica.
state: {nodes: {r3: {keys: 0}}}
refused:
  - [REDIS_REPLICA_LACKS_KEYS, redis3, 1000]
