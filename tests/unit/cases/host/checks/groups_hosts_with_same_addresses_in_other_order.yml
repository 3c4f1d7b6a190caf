redis:
  a:
    says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
    found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
  b:
    says: {redis_mode: replication, redis_address: 10.0.0.2}
    found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [203.0.113.1, 203.0.113.2]}}}
  c:
    says: {redis_mode: replication, redis_address: 10.0.0.3}
    found: {local_addresses: [10.0.0.3], names: {a.net: {addresses: [203.0.113.2, 203.0.113.1]}}}
warnings:
  - [HOST_NAME_INCONSISTENT, redis_address, /etc/hosts, [a.net, 10.0.0.1, a, '203.0.113.1, 203.0.113.2', 'b, c']]
