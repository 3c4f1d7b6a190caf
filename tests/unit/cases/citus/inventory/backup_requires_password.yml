hosts:
  a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}}}}
errors:
  - [VAR_MISSING_KEY, citus_backup, password, '[a]']
