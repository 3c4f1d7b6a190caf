# c replicates a, which is down. b has its own replication ID, and a would overwrite its keys on returning.
deployment:
  view:
    nodes:
      10.0.0.1 6379: {is_reachable: false, error: no route}
      10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: other, previous_id: none, keys: 12}
      10.0.0.3 6379: {is_link_up: false}
state: {replicaof: ''}
refused: [REDIS_REPLICA_KEYS_UNVERIFIED, 12, a, no route]
