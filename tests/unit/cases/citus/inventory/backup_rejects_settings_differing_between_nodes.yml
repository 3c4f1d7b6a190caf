hosts:
  a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-geheim}}}
  b: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-geheim-2}}}
  c:
errors:
  - [VAR_DIFFERS_BETWEEN_HOSTS, citus_backup, group_vars/citus, '[b, c]']
