# The deployment is new, but two of its servers already have keys.
deployment:
  view:
    nodes:
      10.0.0.1 6379: {is_reachable: false, error: it does not run}
      10.0.0.2 6379: {role: primary, upstream: null, is_link_up: false, replication_id: other, previous_id: none, keys: 12}
      10.0.0.3 6379: {role: primary, upstream: null, is_link_up: false, replication_id: more, previous_id: none, keys: 5, replicas: []}
state: {replicaof: ''}
refused: [REDIS_REPLICA_KEYS_UNVERIFIED, 12, a]
