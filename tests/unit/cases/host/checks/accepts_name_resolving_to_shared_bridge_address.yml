# An address that several machines have does not identify a machine.
redis:
  a:
    says: {redis_mode: replication, redis_address: a.net, redis_bind: ['*']}
    found: {local_addresses: [10.0.0.1, 172.17.0.1], names: {a.net: {addresses: [172.17.0.1]}}}
  b:
    says: {redis_mode: replication, redis_address: 10.0.0.2}
    found: {local_addresses: [10.0.0.2, 172.17.0.1], names: {a.net: {addresses: [172.17.0.1]}}}
