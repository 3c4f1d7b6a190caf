# Two inventory hosts on one machine returned different results.
redis:
  z:
    machine: m
    says: {redis_mode: replication, redis_address: 10.0.0.1, redis_instance: z, redis_port: 6380}
    found: {local_addresses: [10.0.0.1], names: {a.net: {error: Name or service not known}}}
  a:
    machine: m
    says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
    found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}}}
  b:
    says: {redis_mode: replication, redis_address: 10.0.0.2}
    found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.1]}}}
