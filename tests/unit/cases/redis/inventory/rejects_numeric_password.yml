hosts: {a: {says: {redis_password: 12345678901234567890}}}
errors:
  - [VAR_WRONG_TYPE, redis_password, '[a]']
