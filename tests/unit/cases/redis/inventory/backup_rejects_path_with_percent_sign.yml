hosts:
  a:
    says:
      redis_backup:
        repository: /srv/100%/cache
        password: geheim-geheim-geheim
errors:
  - [BACKUP_PATH_INVALID_CHARACTER, redis_backup, '[a]']
warnings:
  - [BACKUP_REPOSITORY_LOCAL, cache, /srv/100%/cache, '[a]']
