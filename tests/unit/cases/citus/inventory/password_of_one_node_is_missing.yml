# it is told once, not as a difference too
hosts: {c: {}, w: {lacks: [citus_password]}}
errors:
  - [VAR_MISSING, citus_password, group_vars/citus, '[w]']
