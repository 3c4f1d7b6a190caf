hosts: {a: {says: {redis_password: absent}}}
errors:
  - [VAR_MISSING, redis_password, group_vars/<deployment>, '[a]']
