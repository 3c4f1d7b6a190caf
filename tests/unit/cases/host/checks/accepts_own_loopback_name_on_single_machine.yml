# No other machine has to connect.
redis:
  a:
    says: {redis_mode: replication, redis_address: a.net, redis_bind: [127.0.0.1]}
    found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [127.0.1.1]}}}
