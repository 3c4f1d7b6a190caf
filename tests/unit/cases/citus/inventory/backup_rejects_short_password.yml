hosts:
  a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-1}}}
errors:
  - [VAR_PASSWORD_TOO_SHORT, citus_backup, 15, 16, '[a]']
