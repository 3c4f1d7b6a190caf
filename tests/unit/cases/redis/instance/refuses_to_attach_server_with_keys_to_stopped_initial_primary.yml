# The deployment is new, but two of its servers already have keys.
deployment:
  seen:
    nodes:
      10.0.0.1 6379: {answers: false, why: it does not run}
      10.0.0.2 6379: {role: primary, of: null, link: false, history: [other, none], keys: 12}
      10.0.0.3 6379: {role: primary, of: null, link: false, history: [more, none], keys: 5, replicas: []}
have: {replicaof: ''}
refused: [REDIS_REPLICA_KEYS_UNVERIFIED, 12, a]
