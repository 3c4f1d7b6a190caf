citus:
  a:
    says: {citus_address: a.net, citus_bind: [10.0.0.1]}
    found: {local_addresses: [10.0.0.1, 10.0.0.9], names: {a.net: {addresses: [10.0.0.9]}}}
  b:
    says: {citus_address: 10.0.0.2, citus_bind: [10.0.0.2]}
    found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: [10.0.0.9]}}}
errors:
  - [HOST_NAME_NOT_BOUND, citus_address, 'citus_address: 10.0.0.1', citus_bind, [a, a.net, 10.0.0.9]]
  - [HOST_NAME_NOT_BOUND, citus_address, 'citus_address: 10.0.0.1', citus_bind, [b, a.net, 10.0.0.9, a]]
