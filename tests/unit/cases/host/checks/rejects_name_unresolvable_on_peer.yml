redis:
  a:
    says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
    found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}, b.net: {error: Name or service not known}}}
  b:
    says: {redis_mode: replication, redis_address: b.net, redis_bind: [10.0.0.2]}
    found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.1]}, b.net: {addresses: [10.0.0.2]}}}
errors:
  - [HOST_NAME_UNRESOLVED, redis_address, 'redis_address: 10.0.0.2', /etc/hosts, [a, b.net, Name or service not known, b]]
