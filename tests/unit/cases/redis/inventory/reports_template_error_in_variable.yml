hosts: {a: {says: {redis_password: absent}, broken: {redis_password: "[VAR_TEMPLATE_ERROR] cannot be evaluated: 'vault_redis_password' is undefined"}}}
errors:
  - [VAR_TEMPLATE_ERROR, redis_password, vault_redis_password, '[a]']
