redis:
  a:
    says: {redis_bind: [203.0.113.11, 203.0.113.12, 127.0.0.1]}
    found: {unbindable_addresses: [203.0.113.11, 203.0.113.12], local_addresses: [10.0.0.5, 10.0.0.6]}
  b:
    says: {redis_bind: [127.0.0.1, 203.0.113.11]}
    found: {unbindable_addresses: [203.0.113.11]}
  c:
    says: {redis_bind: [127.0.0.1, '2001:db8::9']}
    found: {unbindable_addresses: ['2001:db8::9'], local_addresses: [10.0.0.5, '2001:db8::5']}
  d:
    says: {redis_bind: [127.0.0.1, '2001:db8::9']}
    found: {unbindable_addresses: ['2001:db8::9'], local_addresses: [10.0.0.5]}
  e:
    says: {redis_bind: ['-203.0.113.11', 127.0.0.1]}
    found: {unbindable_addresses: ['-203.0.113.11'], local_addresses: [10.0.0.5]}
  f:
    says: {redis_config: {bind-source-addr: '2001:db8::9'}}
    found: {unbindable_addresses: ['2001:db8::9'], local_addresses: [10.0.0.5]}
errors:
  - [HOST_ADDRESS_MISSING, redis_bind, 'redis_bind: [10.0.0.5, 127.0.0.1]', [a, 203.0.113.11, 203.0.113.12, '10.0.0.5, 10.0.0.6']]
  - [HOST_ADDRESS_MISSING, redis_bind, 'redis_bind: [127.0.0.1]', [b, 203.0.113.11]]
  - [HOST_ADDRESS_MISSING, redis_bind, 'redis_bind: [127.0.0.1, 2001:db8::5]', [c, '2001:db8::9', '10.0.0.5, 2001:db8::5']]
  - [HOST_ADDRESS_MISSING, redis_bind, 'redis_bind: [127.0.0.1]', [d, '2001:db8::9', 10.0.0.5]]
  - [HOST_ADDRESS_MISSING, bind-source-addr, redis_config, [f, '2001:db8::9', 10.0.0.5]]
