# c replicates a, which is down. b has its own replication ID, and a would overwrite its keys on returning.
deployment:
  seen:
    nodes:
      10.0.0.1 6379: {answers: false, why: no route}
      10.0.0.2 6379: {role: primary, of: null, link: false, history: [other, none], keys: 12}
      10.0.0.3 6379: {link: false}
have: {replicaof: ''}
refused: [REDIS_REPLICA_KEYS_UNVERIFIED, 12, a, no route]
