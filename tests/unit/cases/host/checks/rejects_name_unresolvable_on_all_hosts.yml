redis:
  a:
    says: {redis_mode: replication, redis_address: a.net, redis_bind: ['*']}
    found: {local_addresses: [10.0.0.1], names: {a.net: {error: Name or service not known}}}
  b:
    says: {redis_mode: replication, redis_address: 10.0.0.2}
    found: {local_addresses: [10.0.0.2], names: {a.net: {error: Name or service not known}}}
errors:
  - [HOST_NAME_UNRESOLVED, redis_address, /etc/hosts, [a, a.net, Name or service not known]]
  - [HOST_NAME_UNRESOLVED, redis_address, /etc/hosts, [b, a.net, Name or service not known, a]]
