redis:
  a:
    says: {redis_mode: replication, redis_address: A.net, redis_bind: [127.0.0.1, 10.0.0.1]}
    found: {local_addresses: [10.0.0.1], names: {A.net: {addresses: [10.0.0.1]}, B.net: {addresses: [10.0.0.2]}}}
  b:
    says: {redis_mode: replication, redis_address: B.net, redis_bind: [127.0.0.1, 10.0.0.2]}
    found: {local_addresses: [10.0.0.2], names: {A.net: {addresses: [10.0.0.1]}, B.net: {addresses: [10.0.0.2]}}}
