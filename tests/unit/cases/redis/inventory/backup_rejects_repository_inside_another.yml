hosts:
  a:
    says:
      redis_deployment: cache
      redis_backup:
        repository: rest:https://vault/all
        password: geheim-geheim-geheim
  b:
    says:
      redis_deployment: sessions
      redis_backup:
        repository: rest:https://vault/all/sessions
        password: geheim-geheim-geheim
  c:
    says:
      redis_deployment: third
      redis_backup:
        repository: rest:https://vault/all2
        password: geheim-geheim-geheim
errors:
  - [BACKUP_REPOSITORY_SHARED, cache, sessions, 'rest:https://vault/all/sessions', '[a, b]']
