hosts:
  a: {says: {citus_backup: {repository: {type: cifs, path: /srv/backup}, password: geheim-geheim-geheim}}}
errors:
  - [VAR_INVALID_CHOICE, citus_backup, s3, 'azure, gcs, sftp, posix', cifs, '[a]']
