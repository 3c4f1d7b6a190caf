hosts: {c: {lacks: [citus_password]}, w: {lacks: [citus_password]}}
errors:
  - [VAR_MISSING, citus_password, group_vars/citus]
