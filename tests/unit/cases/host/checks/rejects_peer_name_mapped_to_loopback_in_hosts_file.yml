redis:
  a:
    says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
    found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [10.0.0.1]}, b.net: {addresses: [127.0.0.1], in_etc_hosts: true}}}
  b:
    says: {redis_mode: replication, redis_address: b.net, redis_bind: [10.0.0.2]}
    found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.1]}, b.net: {addresses: [10.0.0.2]}}}
errors:
  - [HOST_PEER_NAME_LOOPBACK, redis_address, /etc/hosts, [a, b.net, b, 127.0.0.1]]
