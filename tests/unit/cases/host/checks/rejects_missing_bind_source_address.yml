redis:
  a: {says: {redis_config: {bind-source-addr: 203.0.113.11}}, found: {unbindable_addresses: [203.0.113.11], local_addresses: [10.0.0.5]}}
errors:
  - [HOST_ADDRESS_MISSING, bind-source-addr, redis_config, [a, 203.0.113.11, 10.0.0.5, 'bind-source-addr: 10.0.0.5']]
