redis:
  a:
    says: {redis_mode: replication, redis_address: a.net, redis_bind: ['*']}
    found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [127.0.1.1]}, b.net: {addresses: [10.0.0.2]}}}
  b:
    says: {redis_mode: replication, redis_address: b.net, redis_bind: ['*']}
    found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.1]}, b.net: {addresses: [10.0.0.2]}}}
warnings:
  - [HOST_OWN_NAME_LOOPBACK, redis_address, a, a.net, 127.0.1.1, 'redis_address: 10.0.0.1', 10.0.0.1]
