redis:
  a: {says: {redis_bind: [127.0.0.1, '-203.0.113.11', '*']}, found: {unbindable_addresses: [203.0.113.11], local_addresses: [10.0.0.5]}}
