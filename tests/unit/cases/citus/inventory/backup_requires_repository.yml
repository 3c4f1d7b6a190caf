hosts:
  a: {origins: [citus_backup], says: {citus_backup: {repository: {}, password: geheim-geheim-geheim}}}
errors:
  - [VAR_MISSING_KEY, citus_backup, 'hosts.yml:1', repository, '[a]']
