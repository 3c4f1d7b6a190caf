hosts: {a: {templates: {redis_password: "{{ vault_redis_password }}"}}}
errors:
  - [VAR_TEMPLATE_ERROR, redis_password, vault_redis_password, '[a]']
