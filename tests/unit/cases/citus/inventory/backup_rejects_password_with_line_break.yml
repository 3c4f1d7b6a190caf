hosts:
  a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: "geheim-geheim\ngeheim"}}}
errors:
  - [BACKUP_PASSWORD_INVALID_CHARACTER, citus_backup, '[a]']
