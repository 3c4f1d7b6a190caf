hosts: {c: {}, w: {says: {citus_password: another that is long}}}
errors:
  - [VAR_DIFFERS_BETWEEN_HOSTS, citus_password, group_vars/citus, '[w]']
