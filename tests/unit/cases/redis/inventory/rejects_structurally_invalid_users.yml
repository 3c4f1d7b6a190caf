hosts:
  a: {says: {redis_users: [sixteen-letters-secret]}}
  b: {says: {redis_users: [{name: cart, password: 12345678901234567}]}}
  c: {says: {redis_users: [{name: cart, pasword: sixteen-letters-secret}]}}
  d: {says: {redis_users: [{rules: +get}]}}
  e: {says: {redis_users: [{name: [cart], password: sixteen-letters-secret}, {name: cart, state: absent}]}}
  f: {says: {redis_users: [{name: '', password: sixteen-letters-secret}]}}
errors:
  - [VAR_WRONG_TYPE, redis_users, '[a]']
  - [VAR_WRONG_TYPE, redis_users, password, '[b]']
  - [VAR_UNKNOWN_KEY, redis_users, pasword, password, '[c]']
  - [ACL_PASSWORD_MISSING, redis_users, cart, '[c]']
  - [VAR_MISSING_KEY, redis_users, name, '[d]']
  - [VAR_WRONG_TYPE, redis_users, name, '[e]']
  - [ACL_USER_NAME_INVALID, redis_users, "''", '[f]']
