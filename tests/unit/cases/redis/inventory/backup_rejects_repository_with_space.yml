hosts:
  a:
    says:
      redis_backup:
        repository: s3:https://s3.example.net/cistern cache
        password: geheim-geheim-geheim
errors:
  - [BACKUP_PATH_INVALID_CHARACTER, redis_backup, '[a]']
