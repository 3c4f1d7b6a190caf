hosts:
  a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: 12345678901234567890}}}
errors:
  - [VAR_WRONG_TYPE, citus_backup, password, '[a]']
