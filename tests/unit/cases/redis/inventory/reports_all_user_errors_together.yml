hosts:
  a:
    says:
      redis_users:
        - {name: default, rules: +@all, password: sixteen-letters-1}
        - {name: cistern-mine, rules: +@all, password: sixteen-letters-2}
        - {name: two words, rules: +@all, password: sixteen-letters-3}
        - {name: cart, rules: '~cart:* +@red', password: sixteen-letters-4}
        - {name: twice, rules: +get, password: sixteen-letters-5}
        - {name: twice, rules: +set, password: sixteen-letters-6}
        - {name: without, rules: +get}
        - {name: short, rules: +get, password: secret}
        - {name: open, rules: +get nopass, password: sixteen-letters-7}
        - {name: hashed, rules: '+get #0123', password: sixteen-letters-8}
        - {name: same, rules: +get, password: long enough for all}
        - {name: idle, password: sixteen-letters-9}
errors:
  - [ACL_USER_NAME_RESERVED, redis_users, default, redis_password, '[a]']
  - [ACL_USER_PREFIX_RESERVED, redis_users, cistern-mine, cistern-, '[a]']
  - [ACL_USER_NAME_INVALID, redis_users, "'two words'", '[a]']
  - [ACL_CATEGORY_UNKNOWN, redis_users, cart, "'@red'", '[a]']
  - [ACL_USER_DUPLICATE, redis_users, twice, '[a]']
  - [ACL_PASSWORD_MISSING, redis_users, without, '[a]']
  - [VAR_PASSWORD_TOO_SHORT, redis_users, short, 6, 16, '[a]']
  - [ACL_RULE_SETS_PASSWORD, redis_users, open, nopass, '[a]']
  - [ACL_RULE_SETS_PASSWORD, redis_users, hashed, '#...', '[a]']
  - [ACL_ADMIN_PASSWORD_REUSED, redis_users, same, redis_password, '[a]']
  - [ACL_RULES_MISSING, redis_users, idle, '[a]']
