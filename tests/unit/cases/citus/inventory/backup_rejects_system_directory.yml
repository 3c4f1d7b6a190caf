# The directory would become accessible to postgres only.
hosts:
  a: {says: {citus_backup: {repository: {path: /srv/}, password: geheim-geheim-geheim}}}
errors:
  - [BACKUP_PATH_IS_SYSTEM_DIR, citus_backup, /srv/, /srv/backup, '[a]']
