# PostgreSQL listens on all addresses of a name.
citus:
  a:
    says: {citus_address: a.net, citus_bind: [a.net]}
    found: {local_addresses: ['fd00::1'], names: {a.net: {addresses: ['fd00::1']}}}
  b:
    says: {citus_address: 10.0.0.2, citus_bind: [10.0.0.2]}
    found: {local_addresses: [10.0.0.2], names: {a.net: {addresses: ['fd00::1']}}}
