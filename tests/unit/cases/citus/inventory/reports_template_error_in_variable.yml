hosts:
  c: {lacks: [citus_password], broken: {citus_password: "[VAR_TEMPLATE_ERROR] cannot be evaluated: 'vault_citus_password' is undefined"}}
  w:
errors:
  - [VAR_TEMPLATE_ERROR, citus_password, '''vault_citus_password'' is undefined', '[c]']
