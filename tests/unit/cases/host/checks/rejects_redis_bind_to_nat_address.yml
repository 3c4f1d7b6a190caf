redis:
  a:
    says: {redis_mode: replication, redis_address: 203.0.113.11}
    found: {unbindable_addresses: [203.0.113.11], local_addresses: ['2001:db8::5', 10.0.0.5]}
errors:
  - [HOST_ADDRESS_MISSING, redis_bind, 'redis_bind: [127.0.0.1, 10.0.0.5]', [a, 203.0.113.11, '2001:db8::5, 10.0.0.5']]
