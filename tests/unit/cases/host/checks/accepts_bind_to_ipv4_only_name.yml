# Redis binds the IPv4 address of a name.
redis:
  a:
    says: {redis_mode: replication, redis_address: a.net, redis_bind: [a.net]}
    found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
