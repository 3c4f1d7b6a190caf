redis:
  a:
    says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
    found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
  b:
    machine: m
    says: {redis_mode: replication, redis_address: 10.0.0.2}
    found: {local_addresses: [10.0.0.2], names: {a.net: {error: Name or service not known}}}
  c:
    machine: m
    says: {redis_mode: replication, redis_address: 10.0.0.2, redis_instance: c, redis_port: 6380}
    found: {local_addresses: [10.0.0.2], names: {a.net: {error: Name or service not known}}}
errors:
  - [HOST_NAME_UNRESOLVED, redis_address, 'redis_address: 10.0.0.1', /etc/hosts, [b, a.net, Name or service not known, a]]
