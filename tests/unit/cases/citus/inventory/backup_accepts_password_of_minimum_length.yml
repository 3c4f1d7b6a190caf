hosts:
  a: {says: {citus_backup: {repository: {type: gcs, gcs-bucket: backups}, password: geheim-geheim-16}}}
