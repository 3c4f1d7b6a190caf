hosts:
  a:
    says:
      redis_backup:
        repository: /homes/backup
        password: geheim-geheim-geheim
warnings:
  - [BACKUP_REPOSITORY_LOCAL, cache, /homes/backup, '[a]']
