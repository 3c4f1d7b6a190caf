hosts:
  a:
    says:
      redis_deployment: cache
      redis_backup:
        repository: gs:cistern:/
        password: geheim-geheim-geheim
  b:
    says:
      redis_deployment: sessions
      redis_backup:
        repository: gs:cistern:/
        password: geheim-geheim-geheim
  c:
    says:
      redis_deployment: third
      redis_backup:
        repository: gs:cistern:/
        password: geheim-geheim-geheim
errors:
  - [BACKUP_REPOSITORY_SHARED, cache, sessions, 'gs:cistern:/', '[a, b]']
  - [BACKUP_REPOSITORY_SHARED, cache, third, 'gs:cistern:/', '[a, c]']
  - [BACKUP_REPOSITORY_SHARED, sessions, third, 'gs:cistern:/', '[b, c]']
