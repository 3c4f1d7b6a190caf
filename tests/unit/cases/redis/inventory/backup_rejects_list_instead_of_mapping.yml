hosts: {a: {says: {redis_backup: [{repository: /srv, password: geheim-geheim-geheim}]}}}
errors:
  - [VAR_WRONG_TYPE, redis_backup, '[a]']
