hosts:
  c: {lacks: [citus_password], broken: [citus_password]}
  w:
errors:
  - [VAR_TEMPLATE_ERROR, citus_password, '''vault_citus_password'' is undefined', '[c]']
