hosts:
  a: {says: {citus_backup: {repository: {path: /srv/../home/backup}, password: geheim-geheim-geheim}}}
errors:
  - [BACKUP_PATH_OUTSIDE_SANDBOX, citus_backup, repository, /home, /srv/backup, '[a]']
