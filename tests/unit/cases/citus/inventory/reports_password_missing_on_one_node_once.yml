# The missing value is not also reported as a difference between hosts.
hosts: {c: {}, w: {lacks: [citus_password]}}
errors:
  - [VAR_MISSING, citus_password, group_vars/citus, '[w]']
