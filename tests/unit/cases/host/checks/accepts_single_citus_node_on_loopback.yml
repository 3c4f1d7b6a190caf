citus:
  a:
    says: {citus_address: a.net, citus_bind: [127.0.0.1]}
    found: {local_addresses: [10.0.0.1], names: {a.net: {addresses: [127.0.1.1]}}}
