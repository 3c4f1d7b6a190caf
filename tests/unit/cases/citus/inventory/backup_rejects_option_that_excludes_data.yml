hosts:
  a:
    says:
      citus_backup:
        repository: {type: gcs, gcs-bucket: backups}
        password: geheim-geheim-geheim
        options: {exclude: base/16384}
errors:
  - [BACKUP_EXCLUDES_DATA, citus_backup, base/16384, '[a]']
