hosts:
  a:
    says:
      redis_deployment: cache
      redis_backup:
        repository: /srv/backup/cache
        password: geheim-geheim-geheim
  b:
    says:
      redis_deployment: sessions
      redis_backup:
        repository: /srv/backup/
        password: geheim-geheim-geheim
errors:
  - [BACKUP_REPOSITORY_SHARED, cache, sessions, /srv/backup/]
warnings:
  - [BACKUP_REPOSITORY_LOCAL, cache, /srv/backup/cache, '[a]']
  - [BACKUP_REPOSITORY_LOCAL, sessions, /srv/backup/, '[b]']
