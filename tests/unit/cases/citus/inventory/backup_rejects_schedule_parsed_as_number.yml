hosts:
  a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-geheim, full: 22:30}}}
errors:
  - [VAR_WRONG_TYPE, citus_backup, full, '[a]']
