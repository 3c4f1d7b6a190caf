hosts:
  a:
    says:
      redis_deployment: cache
      redis_backup:
        repository: s3:s3.example.net/cistern/
        password: geheim-geheim-geheim
  b:
    says:
      redis_deployment: sessions
      redis_backup:
        repository: s3:https://s3.example.net/cistern
        password: geheim-geheim-geheim
errors:
  - [BACKUP_REPOSITORY_SHARED, cache, sessions, 's3:https://s3.example.net/cistern']
