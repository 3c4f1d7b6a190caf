hosts: {a: {says: {citus_backup: 's3://id:geheim@s3.example.net/backups'}}}
errors:
  - [VAR_WRONG_TYPE, citus_backup, '[a]']
