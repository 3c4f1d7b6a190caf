# The host's addresses are unknown, so the resolved address cannot be checked.
redis:
  a: {says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}}
  b:
    says: {redis_mode: replication, redis_address: 10.0.0.2}
    found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.2]}}}
