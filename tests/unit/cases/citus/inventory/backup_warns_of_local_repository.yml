hosts:
  a: {says: {citus_backup: {repository: {path: /srv/backup}, password: geheim-geheim-geheim}}}
warnings:
  - [BACKUP_REPOSITORY_LOCAL, citus_backup, /srv/backup]
