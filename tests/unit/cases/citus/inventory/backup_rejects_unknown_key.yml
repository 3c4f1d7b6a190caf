hosts:
  a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-geheim, retention: 7}}}
errors:
  - [VAR_UNKNOWN_KEY, citus_backup, retention, '[a]']
