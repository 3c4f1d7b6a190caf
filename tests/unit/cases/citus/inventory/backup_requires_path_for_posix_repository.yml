hosts:
  a: {says: {citus_backup: {repository: {type: posix}, password: geheim-geheim-geheim}}}
errors:
  - [VAR_MISSING_KEY, citus_backup, path, posix, '[a]']
