citus:
  a:
    says: {citus_address: a.net, citus_bind: [10.0.0.1]}
    found: {local_addresses: [10.0.0.1, 'fd00::1'], names: {a.net: {addresses: ['fd00::1', 10.0.0.1]}}}
  b:
    says: {citus_address: b.net, citus_bind: [10.0.0.2]}
    found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: ['fd00::1', 10.0.0.1]}, b.net: {addresses: [127.0.1.1], in_etc_hosts: true}}}
errors:
  - [HOST_OWN_NAME_LOOPBACK, citus_address, b, b.net, 127.0.1.1, /etc/hosts, 'citus_address: 10.0.0.2']
