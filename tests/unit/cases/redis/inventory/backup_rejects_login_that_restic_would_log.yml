hosts:
  a:
    says:
      redis_deployment: a
      redis_backup: {repository: 'rest:https://cistern:geheim/1@a/cache', password: geheim-geheim-geheim}
  b:
    says:
      redis_deployment: b
      redis_backup: {repository: 'rest:https://cistern:geheim%x@b/cache', password: geheim-geheim-geheim}
  c:
    says:
      redis_deployment: c
      redis_backup: {repository: 's3:https://key:geheim@c/cache', password: geheim-geheim-geheim}
  d:
    says:
      redis_deployment: d
      redis_backup: {repository: 'rest:https://cistern:geheim%2F1@d/cache', password: geheim-geheim-geheim}
errors:
  - [BACKUP_REPOSITORY_LOGIN_INVALID, redis_backup, '[a, b]']
  - [BACKUP_REPOSITORY_LOGIN_INVALID, redis_backup, environment, '[c]']
