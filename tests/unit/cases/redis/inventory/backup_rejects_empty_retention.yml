hosts:
  a:
    says:
      redis_backup:
        repository: s3:https://s3.example.net/cistern/cache
        password: geheim-geheim-geheim
        keep: {}
errors:
  - [BACKUP_RETENTION_EMPTY, redis_backup, '[a]']
