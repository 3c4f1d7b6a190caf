hosts: {a: {says: {redis_backup: '{"password": "geheim-geheim-geheim"}'}}}
errors:
  - [VAR_WRONG_TYPE, redis_backup, '[a]']
