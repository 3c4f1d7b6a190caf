redis:
  a:
    says: {redis_mode: replication, redis_address: a.net, redis_bind: [10.0.0.1]}
    found: {local_addresses: [10.0.0.1], names: {a.net: {error: TIMEOUT}}}
warnings:
  - [HOST_DNS_TIMEOUT, redis_address, a, 3, a.net, /etc/hosts]
