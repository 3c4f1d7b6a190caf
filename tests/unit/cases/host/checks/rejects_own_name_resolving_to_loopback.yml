redis:
  a:
    origins: [redis_address]
    says: &a {redis_mode: sentinel, redis_address: A.Example.NET, redis_bind: [127.0.0.1, 10.0.0.1], redis_sentinel_bind: [127.0.0.1, 10.0.0.1]}
    found: {local_addresses: [10.0.0.1], names: {A.Example.NET: {addresses: [127.0.1.1], in_etc_hosts: true}, b.example.net.: {addresses: [10.0.0.2]}}}
  b:
    says: {redis_mode: sentinel, redis_address: b.example.net., redis_bind: [127.0.0.1, 10.0.0.2], redis_sentinel_bind: [127.0.0.1, 10.0.0.2]}
    found: {local_addresses: [10.0.0.2], names: {A.Example.NET: {addresses: [10.0.0.1]}, b.example.net.: {addresses: [10.0.0.2]}}}
errors:
  - [HOST_OWN_NAME_LOOPBACK, redis_address, 'hosts.yml:1', a, a.example.net, 127.0.1.1, /etc/hosts, 'redis_address: 10.0.0.1']
