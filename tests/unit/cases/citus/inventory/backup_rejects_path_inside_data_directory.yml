# The path is normalized and compared with the default data directory.
hosts:
  a:
    says:
      citus_backup: {repository: {path: /var/lib/./postgresql/17/citus/backup/}, password: geheim-geheim-geheim}
errors:
  - [BACKUP_PATH_IN_DATA_DIR, citus_backup, repository, /var/lib/./postgresql/17/citus/backup/, /var/lib/postgresql/17/citus, '[a]']
