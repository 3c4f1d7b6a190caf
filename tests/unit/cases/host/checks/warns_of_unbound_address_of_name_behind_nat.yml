# Clients try the NAT address first. One of the local addresses is not bound.
redis:
  a:
    says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
    found: {local_addresses: [10.0.0.1, 10.0.0.9], names: {a.net: {addresses: [203.0.113.1, 10.0.0.1, 10.0.0.9]}}}
warnings:
  - [HOST_NAME_NOT_BOUND, redis_address, 'redis_address: 10.0.0.1', redis_bind, [a, a.net, '203.0.113.1, 10.0.0.1, 10.0.0.9', 10.0.0.9]]
