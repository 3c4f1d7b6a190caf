hosts:
  a:
    says:
      redis_backup:
        repository: s3:https://s3.example.net/cistern/cache
        password: geheim-geheim-geheim
        environment: {AWS KEY: geheim-1, 2X: geheim-2, A-B: geheim-3}
errors:
  - [BACKUP_ENVIRONMENT_NAME_INVALID, redis_backup, "'AWS KEY'", '[a]']
  - [BACKUP_ENVIRONMENT_NAME_INVALID, redis_backup, 2X, '[a]']
  - [BACKUP_ENVIRONMENT_NAME_INVALID, redis_backup, A-B, '[a]']
