hosts:
  a: {says: {citus_backup: {repository: {path: /srv/100% chat}, password: geheim-geheim-geheim}}}
errors:
  - [BACKUP_PATH_INVALID_CHARACTER, citus_backup, repository, '[a]']
