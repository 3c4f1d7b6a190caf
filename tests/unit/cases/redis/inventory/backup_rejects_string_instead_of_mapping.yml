hosts: {a: {says: {redis_backup: 's3:https://cistern:geheim@s3.example.net/cache'}}}
errors:
  - [VAR_WRONG_TYPE, redis_backup, '[a]']
