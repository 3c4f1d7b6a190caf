hosts:
  a:
    says:
      redis_users_policy: exact
      redis_config: {masteruser: copier}
      redis_users: [{name: cart, rules: +get, password: sixteen-letters-1}, {name: copier, state: absent}]
errors:
  - [ACL_USER_NEEDED_BY_SERVER, redis_users, copier, masteruser, redis_users_policy, '[a]']
