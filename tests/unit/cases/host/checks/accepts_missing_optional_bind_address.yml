redis:
  a: {says: {redis_bind: [127.0.0.1, '-203.0.113.11', '*']}, found: {unusable: [203.0.113.11], own: [10.0.0.5]}}
