citus:
  a: {says: {citus_address: 203.0.113.11}, found: {unbindable_addresses: [203.0.113.11], local_addresses: [10.0.0.5]}}
errors:
  - [HOST_ADDRESS_MISSING, citus_bind, 'citus_bind: [127.0.0.1, 10.0.0.5]', [a, 203.0.113.11, 10.0.0.5]]
