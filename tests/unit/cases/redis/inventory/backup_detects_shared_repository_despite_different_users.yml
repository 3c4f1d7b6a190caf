hosts:
  a:
    says:
      redis_deployment: cache
      redis_backup:
        repository: rest:https://cache:geheim@vault/all/
        password: geheim-geheim-geheim
  b:
    says:
      redis_deployment: sessions
      redis_backup:
        repository: rest:https://sessions:geheim-2@vault/all
        password: geheim-geheim-geheim
errors:
  - [BACKUP_REPOSITORY_SHARED, cache, sessions, 'rest:https://vault/all']
