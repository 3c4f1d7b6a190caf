hosts: {c: {says: {citus_password: 12345678901234567890}}}
errors:
  - [VAR_WRONG_TYPE, citus_password, '[c]']
