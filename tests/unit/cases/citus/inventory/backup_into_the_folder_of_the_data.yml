# as the file system sees it, and where nobody names the folder
hosts:
  a:
    says:
      citus_backup: {repository: {path: /var/lib/./postgresql/17/citus/backup/}, password: geheim-geheim-geheim}
errors:
  - [BACKUP_PATH_IN_DATA_DIR, citus_backup, repository, /var/lib/./postgresql/17/citus/backup/, /var/lib/postgresql/17/citus, '[a]']
warnings:
  - [BACKUP_REPOSITORY_LOCAL, citus_backup, /var/lib/./postgresql/17/citus/backup/]
