hosts:
  a:
    says:
      redis_users:
        - name: cart
          password: sixteen-letters-1
          rules: |
            ~cart:*
            +@read
        - {name: odd, rules: "~it's:* +@read", password: sixteen-letters-2}
        - {name: none, rules: null, password: sixteen-letters-3}
        - {name: many, rules: ['~*', +get], password: sixteen-letters-4}
        - {name: broken, rules: +get, password: "sixteen-letters-5\n"}
errors:
  - [VAR_WRONG_TYPE, redis_users, rules, '[a]']
  - [ACL_RULE_HAS_QUOTE, redis_users, odd, '[a]']
  - [VAR_LINE_BREAK, redis_users, broken, '[a]']
