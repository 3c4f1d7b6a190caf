hosts: {a: {says: {redis_password: ''}}}
errors:
  - [VAR_PASSWORD_TOO_SHORT, redis_password, 0, 16, '[a]']
