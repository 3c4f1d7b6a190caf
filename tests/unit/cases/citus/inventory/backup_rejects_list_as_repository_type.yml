hosts:
  a: {says: {citus_backup: {repository: {type: [s3]}, password: geheim-geheim-geheim}}}
errors:
  - [VAR_INVALID_CHOICE, citus_backup, s3, 'azure, gcs, sftp, posix', "['s3']", '[a]']
